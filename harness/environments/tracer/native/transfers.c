// A signal also cuts short a blocking transfer on a pipe or a stream socket. If the program ignores that signal, the
// call starts again for the rest of its data, one buffer at a time.
#include "tracer.h"
#include <sys/socket.h>

static long flags_of(const struct registers *r) {
  if (r->call == SYS_sendmsg) return r->arguments[2];
  return r->call == SYS_sendto || r->call == SYS_recvfrom ? r->arguments[3] : 0;
}

// The rest of the buffer at which the call has stopped. Empty if the call is complete, or no transfer.
static struct iovec rest_of(pid_t id, const struct registers *r) {
  struct iovec none = {0}, part = {(void *)r->arguments[1], r->arguments[2]};
  struct msghdr message = {.msg_iov = (void *)r->arguments[1], .msg_iovlen = r->arguments[2]};
  long call = r->call;
  bool is_array = call == SYS_writev || call == SYS_sendmsg;
  bool waits_for_all = call == SYS_recvfrom && (r->arguments[3] & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  if (!is_array && !waits_for_all && call != SYS_write && call != SYS_sendto) return none;
  if (call == SYS_sendmsg && !read_memory(id, r->arguments[1], &message, sizeof message)) return none;
  size_t skipped = r->result;
  for (size_t at = 0; at < (is_array ? message.msg_iovlen : 1); at++) {
    if (is_array && !read_memory(id, (long)(message.msg_iov + at), &part, sizeof part)) return none;
    if (skipped < part.iov_len) return (struct iovec){(char *)part.iov_base + skipped, part.iov_len - skipped};
    skipped -= part.iov_len;
  }
  return none;
}

// With a timeout, a program must expect a short count in any case.
static bool blocks_until_complete(pid_t id, struct registers *r) {
  if (flags_of(r) & MSG_DONTWAIT || open_flags_of(id, r->arguments[0]) & O_NONBLOCK) return false;
  if (S_ISFIFO(mode_of(id, r->arguments[0]))) return true;
  const struct wait *wait = wait_of(id, r);
  int type;
  return wait && read_socket_option(id, r->arguments[0], SO_TYPE, &type, sizeof type) && type == SOCK_STREAM &&
         timeout_ns(id, wait, r) == ENDLESS;
}

bool is_cut_short(pid_t id, struct registers *r) {
  return r->result > 0 && rest_of(id, r).iov_len > 0 && blocks_until_complete(id, r);
}

void restart_transfer(struct thread *thread, struct registers *r) {
  thread->wait.is_transfer = true;
  thread->wait.short_return = *r;
  r->result = -ERESTARTNOHAND;
  set_registers(thread, r);
}

// The call returns what it has transferred so far.
void end_transfer(struct thread *thread) {
  thread->wait.is_transfer = false;
  thread->wait.short_return.call = -1; // so that no other signal restarts it
  set_registers(thread, &thread->wait.short_return);
}

static void enter_with_rest(struct thread *thread, struct registers *r) {
  struct iovec rest = rest_of(thread->id, &thread->wait.short_return);
  long call = r->call == SYS_recvfrom ? SYS_recvfrom : SYS_sendto, flags = flags_of(r) | MSG_NOSIGNAL;
  if (S_ISFIFO(mode_of(thread->id, r->arguments[0]))) call = SYS_write;
  set_call(r, call, (long[6]){r->arguments[0], (long)rest.iov_base, rest.iov_len, flags & ~MSG_FASTOPEN});
  set_registers(thread, r);
}

// At the entry and the exit of a restarted transfer.
void follow_transfer(struct thread *thread) {
  struct registers r;
  if (!get_registers(thread, &r)) return;
  long result = r.result;
  if (result == -ENOSYS) return enter_with_rest(thread, &r);
  if (result <= 0 && result != -ERESTARTSYS) return end_transfer(thread);
  thread->wait.is_transfer = false;
  thread->wait.short_return.result += MAX(result, 0);
  set_registers(thread, &thread->wait.short_return);
  // That stop restarts the call if any data is left.
  force_interruption(thread);
}
