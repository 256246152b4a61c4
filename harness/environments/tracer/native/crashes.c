// Reports the crashes of the program's descendants. The harness is the parent of the program, and sees that exit
// itself.
#include "tracer.h"

static bool is_crash(int signal) {
  return signal == SIGSEGV || signal == SIGFPE || signal == SIGBUS || signal == SIGILL || signal == SIGABRT;
}

// A supervisor may end a worker with SIGABRT to get its stack, as those of PostgreSQL and Gunicorn do.
void note_abort(pid_t id) {
  siginfo_t signal;
  if (ptrace(PTRACE_GETSIGINFO, id, 0, &signal) || signal.si_code != SI_USER) return;
  pid_t process = status_field(id, "\nTgid:", 10);
  struct thread *main_thread = process ? find_thread(process) : NULL;
  if (main_thread && signal.si_pid != process) main_thread->is_aborted_by_other = true;
}

// For a thread that a signal has killed, before it is reaped. All threads of a process die of the same signal.
void report_crash(pid_t id, int signal) {
  if (!is_crash(signal) || id == program_id || (pid_t)status_field(id, "\nTgid:", 10) != id) return;
  struct thread *thread = find_thread(id);
  if (signal == SIGABRT && thread && thread->is_aborted_by_other) return;
  char path[64], name[32] = "";
  snprintf(path, sizeof path, "/proc/%d/comm", id);
  read_file(path, name, sizeof name - 1, 0);
  name[strcspn(name, "\n")] = 0;
  emit((struct event){.type = CRASH, .thread = id, .result = signal}, name, NULL);
}
