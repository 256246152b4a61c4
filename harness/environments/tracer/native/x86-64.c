// The registers of x86-64.
#include "tracer.h"
#ifdef __x86_64__

enum { SYSCALL_BYTES = 2, CODE_SEGMENT_64 = 0x33 };

const char vdso_prefix[] = "__vdso_";
const bool forgets_interrupted_calls = false;

// The registers mean the same at every kind of stop.
void on_trap(struct thread *thread, int event, int signal) {}

bool is_32_bit(pid_t id) {
  struct user_regs_struct native;
  return !ptrace(PTRACE_GETREGS, id, 0, &native) && native.cs != CODE_SEGMENT_64;
}

bool get_registers(struct thread *thread, struct registers *registers) {
  struct user_regs_struct r;
  if (ptrace(PTRACE_GETREGS, thread->id, 0, &r)) return false;
  *registers = (struct registers){r.orig_rax, {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}, r.rax, r.rip, r};
  return true;
}

void set_registers(struct thread *thread, const struct registers *registers) {
  struct user_regs_struct r = registers->native;
  r.orig_rax = registers->call;
  r.rdi = registers->arguments[0];
  r.rsi = registers->arguments[1];
  r.rdx = registers->arguments[2];
  r.r10 = registers->arguments[3];
  r.r8 = registers->arguments[4];
  r.r9 = registers->arguments[5];
  r.rax = registers->result;
  ptrace(PTRACE_SETREGS, thread->id, 0, &r);
}

void repeat_call(struct thread *thread, const struct registers *entry) {
  struct user_regs_struct r = entry->native;
  r.rax = entry->call;
  r.rip -= SYSCALL_BYTES;
  ptrace(PTRACE_SETREGS, thread->id, 0, &r);
}

#endif
