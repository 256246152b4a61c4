// A signal also cuts short a blocking transfer on a pipe or a stream socket. If the program ignores that signal, the
// call starts again for the rest of its data, one buffer at a time.
#include "tracer.h"
#include <sys/socket.h>

static long flags_of(const struct user_regs_struct *r) {
  if (r->orig_rax == SYS_sendmsg) return r->rdx;
  return r->orig_rax == SYS_sendto || r->orig_rax == SYS_recvfrom ? r->r10 : 0;
}

// The rest of the buffer at which the call has stopped. Empty if the call is complete, or no transfer.
static struct iovec rest_of(pid_t id, const struct user_regs_struct *r) {
  struct iovec none = {0}, part = {(void *)r->rsi, r->rdx};
  struct msghdr message = {.msg_iov = (void *)r->rsi, .msg_iovlen = r->rdx};
  long call = r->orig_rax;
  bool is_array = call == SYS_writev || call == SYS_sendmsg;
  bool waits_for_all = call == SYS_recvfrom && (r->r10 & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  if (!is_array && !waits_for_all && call != SYS_write && call != SYS_sendto) return none;
  if (call == SYS_sendmsg && !read_memory(id, r->rsi, &message, sizeof message)) return none;
  size_t skipped = r->rax;
  for (size_t at = 0; at < (is_array ? message.msg_iovlen : 1); at++) {
    if (is_array && !read_memory(id, (long)(message.msg_iov + at), &part, sizeof part)) return none;
    if (skipped < part.iov_len) return (struct iovec){(char *)part.iov_base + skipped, part.iov_len - skipped};
    skipped -= part.iov_len;
  }
  return none;
}

// With a timeout, a program must expect a short count in any case.
static bool blocks_until_complete(pid_t id, struct user_regs_struct *r) {
  if (flags_of(r) & MSG_DONTWAIT || open_flags_of(id, r->rdi) & O_NONBLOCK) return false;
  if (S_ISFIFO(mode_of(id, r->rdi))) return true;
  const struct wait *wait = wait_of(id, r);
  int type;
  return wait && read_socket_option(id, r->rdi, SO_TYPE, &type, sizeof type) && type == SOCK_STREAM &&
         timeout_ns(id, wait, r) == ENDLESS;
}

bool is_cut_short(pid_t id, struct user_regs_struct *r) {
  return (long)r->rax > 0 && rest_of(id, r).iov_len > 0 && blocks_until_complete(id, r);
}

void restart_transfer(struct thread *thread, struct user_regs_struct *r) {
  thread->wait.is_transfer = true;
  thread->wait.short_return = *r;
  r->rax = -ERESTARTNOHAND;
  ptrace(PTRACE_SETREGS, thread->id, 0, r);
}

// The call returns what it has transferred so far.
void end_transfer(struct thread *thread) {
  thread->wait.is_transfer = false;
  thread->wait.short_return.orig_rax = -1; // so that no other signal restarts it
  ptrace(PTRACE_SETREGS, thread->id, 0, &thread->wait.short_return);
}

static void enter_with_rest(struct thread *thread, struct user_regs_struct *r) {
  struct iovec rest = rest_of(thread->id, &thread->wait.short_return);
  long call = r->orig_rax == SYS_recvfrom ? SYS_recvfrom : SYS_sendto, flags = flags_of(r) | MSG_NOSIGNAL;
  if (S_ISFIFO(mode_of(thread->id, r->rdi))) call = SYS_write;
  set_call(r, call, (long[6]){r->rdi, (long)rest.iov_base, rest.iov_len, flags & ~MSG_FASTOPEN});
  ptrace(PTRACE_SETREGS, thread->id, 0, r);
}

// At the entry and the exit of a restarted transfer.
void follow_transfer(struct thread *thread) {
  struct user_regs_struct r;
  if (ptrace(PTRACE_GETREGS, thread->id, 0, &r)) return;
  long result = r.rax;
  if (result == -ENOSYS) return enter_with_rest(thread, &r);
  if (result <= 0 && result != -ERESTARTSYS) return end_transfer(thread);
  thread->wait.is_transfer = false;
  thread->wait.short_return.rax += MAX(result, 0);
  ptrace(PTRACE_SETREGS, thread->id, 0, &thread->wait.short_return);
  // That stop restarts the call if any data is left.
  force_interruption(thread);
}
