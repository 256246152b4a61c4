// The registers of arm64. x0 has both the first argument and the result. Before a stop for a signal, the kernel forgets
// the call and decides about its restart (do_signal in arch/arm64/kernel/signal.c), so this file notes a call at its
// entry, and restarts it.
#include "tracer.h"
#ifdef __aarch64__
#include <elf.h>

enum { INSTRUCTION_BYTES = 4, DIRECTION_REGISTER = 7, NUMBER_REGISTER = 8 };

const char vdso_prefix[] = "__kernel_";
const bool forgets_interrupted_calls = true;

static bool read_set(pid_t id, long set, void *to, size_t size) {
  return !ptrace(PTRACE_GETREGSET, id, set, &(struct iovec){to, size});
}

static void set_number(pid_t id, int call) {
  ptrace(PTRACE_SETREGSET, id, (long)NT_ARM_SYSTEM_CALL, &(struct iovec){&call, sizeof call});
}

void on_trap(struct thread *thread, int event, int signal) {
  struct user_regs_struct r;
  bool is_filtered = event == PTRACE_EVENT_SECCOMP;
  thread->trap = INTERRUPTION;
  if ((!is_filtered && signal != (SIGTRAP | 0x80)) || !read_set(thread->id, NT_PRSTATUS, &r, sizeof r)) return;
  thread->trap = is_filtered || !r.regs[DIRECTION_REGISTER] ? CALL_ENTRY : CALL_EXIT;
  if (thread->trap == CALL_EXIT) return;
  thread->is_rewound = false;
  thread->last_entry = (struct entry){r.regs[NUMBER_REGISTER], r.regs[0], r.pc, r.sp};
}

bool is_32_bit(pid_t id) {
  struct user_regs_struct r;
  struct iovec read = {&r, sizeof r};
  return !ptrace(PTRACE_GETREGSET, id, (long)NT_PRSTATUS, &read) && read.iov_len != sizeof r;
}

// A call that the kernel restarts itself needs nothing from the tracer, and counts as none.
static void recover_call(struct thread *thread, struct registers *registers) {
  int call = registers->native.regs[NUMBER_REGISTER];
  if (thread->is_rewound) {
    registers->call = call;
    registers->result = -ERESTARTNOHAND;
    registers->return_address += INSTRUCTION_BYTES;
    return;
  }
  const struct entry *entry = &thread->last_entry;
  if (entry->call != call || entry->address != registers->native.pc || entry->stack != registers->native.sp) return;
  registers->call = call;
  registers->arguments[0] = entry->first_argument;
}

bool get_registers(struct thread *thread, struct registers *registers) {
  struct user_regs_struct r;
  int call = -1;
  if (!read_set(thread->id, NT_PRSTATUS, &r, sizeof r)) return false;
  if (thread->trap != INTERRUPTION && !read_set(thread->id, NT_ARM_SYSTEM_CALL, &call, sizeof call)) return false;
  *registers = (struct registers){.call = call, .result = r.regs[0], .return_address = r.pc, .native = r};
  memcpy(registers->arguments, r.regs, sizeof registers->arguments);
  if (thread->trap == CALL_ENTRY) registers->result = -ENOSYS;
  if (thread->trap == INTERRUPTION) recover_call(thread, registers);
  return true;
}

// The other registers are read again, because a copy from the boundary of a call has the direction in x7.
static void write_registers(pid_t id, const struct registers *registers, long x0, bool rewinds) {
  struct user_regs_struct r;
  if (!read_set(id, NT_PRSTATUS, &r, sizeof r)) return;
  memcpy(r.regs, registers->arguments, sizeof registers->arguments);
  r.regs[0] = x0;
  r.pc = registers->return_address - (rewinds ? INSTRUCTION_BYTES : 0);
  ptrace(PTRACE_SETREGSET, id, (long)NT_PRSTATUS, &(struct iovec){&r, sizeof r});
}

void set_registers(struct thread *thread, const struct registers *registers) {
  thread->is_rewound = thread->trap == INTERRUPTION && registers->result == -ERESTARTNOHAND;
  if (registers->call < 0) thread->last_entry = (struct entry){0};
  bool will_run = thread->is_rewound || (thread->trap == CALL_ENTRY && registers->call >= 0);
  long x0 = will_run ? (long)registers->arguments[0] : registers->result;
  write_registers(thread->id, registers, x0, thread->is_rewound);
  if (thread->trap == CALL_ENTRY) set_number(thread->id, registers->call);
}

void repeat_call(struct thread *thread, const struct registers *entry) {
  write_registers(thread->id, entry, entry->arguments[0], true);
  // Otherwise the kernel could take the argument for a result that asks for a restart.
  set_number(thread->id, -1);
}

#endif
