// The kernel discards an ignored signal only if the thread is not traced. Otherwise the signal wakes it, and some waits
// then fail with EINTR: see BUGS in ptrace(2). So does PTRACE_INTERRUPT. Such a wait starts again.
#include "tracer.h"
#include <dirent.h>

#define BIT(signal) (1UL << ((signal)-1))
#define IGNORED_BY_DEFAULT (BIT(SIGCHLD) | BIT(SIGCONT) | BIT(SIGURG) | BIT(SIGWINCH))

static bool is_caught(pid_t id, int signal) { return status_field(id, "\nSigCgt:", 16) & BIT(signal); }

static bool is_ignored(pid_t id, int signal) {
  return (IGNORED_BY_DEFAULT | status_field(id, "\nSigIgn:", 16)) & BIT(signal);
}

static void forget_wait(struct thread *thread) {
  if (thread->wait.is_transfer) end_transfer(thread);
  thread->wait = (struct interrupted_wait){0};
  thread->has_yielded_lock = false;
  // The end of a handler restores the registers, which then look like those of an interrupted call again.
  thread->last_entry = (struct entry){0};
}

// The entry of the wait was not traced, so its timeout counts from the first interruption. It never ends early.
static void restart_wait(struct thread *thread, struct registers *r) {
  const struct wait *wait = wait_of(thread->id, r);
  if (!wait || !wait->is_never_restarted) return;
  if (!thread->wait.keeps_due_time && !thread->wait.expires_ns) {
    long duration_ns = timeout_ns(thread->id, wait, r);
    if (duration_ns == UNKNOWN) return;
    if (duration_ns != ENDLESS) thread->wait.expires_ns = real_ns(CLOCK_MONOTONIC) + duration_ns;
    thread->wait.timeout_result = wait->timeout_result;
  }
  // The kernel turns this into EINTR if it runs a handler for another signal.
  r->result = -ERESTARTNOHAND;
  set_registers(thread, r);
}

// `signal` is 0 for a stop that only a traced thread makes.
void on_interruption(struct thread *thread, int signal) {
  struct registers r;
  if (!get_registers(thread, &r)) return;
  bool has_failed = r.call >= 0 && r.result == -EINTR;
  bool expects_restart = thread->wait.keeps_due_time || thread->wait.expires_ns || thread->has_yielded_lock;
  // SIGPIPE comes with a transfer that has failed.
  bool is_short = signal != SIGPIPE && is_cut_short(thread->id, &r);
  if (!has_failed && !is_short && !expects_restart && !thread->wait.is_transfer && !thread->is_rewound) return;
  if (signal && is_caught(thread->id, signal)) {
    r.result = -EINTR;
    if (thread->is_rewound) set_registers(thread, &r);
    forget_wait(thread);
  } else if (signal && !is_ignored(thread->id, signal)) return;
  else if (has_failed) restart_wait(thread, &r);
  else if (is_short) restart_transfer(thread, &r);
}

// After SIGSTOP, these waits also fail without a tracer: see signal(7).
void on_pause(struct thread *thread) {
  if (thread->wait.is_transfer) end_transfer(thread);
  struct registers r;
  if (!get_registers(thread, &r)) return;
  const struct wait *wait = wait_of(thread->id, &r);
  if (!wait || !wait->is_never_restarted || (r.result != -EINTR && r.result != -ERESTARTNOHAND)) return;
  r.result = -EINTR;
  r.call = -1; // so that SIGCONT does not restart it
  set_registers(thread, &r);
  forget_wait(thread);
}

// At the entry and the exit of a restarted wait with a timeout.
void follow_wait(struct thread *thread) {
  struct registers r;
  if (!get_registers(thread, &r)) return;
  thread->wait.is_entered = r.result == -ENOSYS;
  if (thread->wait.is_entered) return;
  if (r.result != -EINTR) forget_wait(thread);
  else if (real_ns(CLOCK_MONOTONIC) < thread->wait.expires_ns) force_interruption(thread);
  else {
    r.result = thread->wait.timeout_result;
    set_registers(thread, &r);
    forget_wait(thread);
  }
}

// Leads to `on_interruption`, even if another thread has taken the signal.
void force_interruption(struct thread *thread) { ptrace(PTRACE_INTERRUPT, thread->id, 0, 0); }

// SIGCHLD is sent when the tracer reaps the child. It can wake one thread of the parent and be taken by another, so
// that the first one returns without a stop. Therefore all of them are made to stop first.
void prepare_parent(pid_t child) {
  if ((pid_t)status_field(child, "\nTgid:", 10) != child) return;
  pid_t parent = status_field(child, "\nPPid:", 10);
  if (!parent || !find_thread(parent) || status_field(parent, "\nThreads:", 10) < 2 || is_caught(parent, SIGCHLD))
    return;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/task", parent);
  DIR *tasks = opendir(path);
  if (!tasks) return;
  for (struct dirent *task; (task = readdir(tasks));) {
    struct thread *thread = *task->d_name == '.' ? NULL : find_thread(atoi(task->d_name));
    if (thread) force_interruption(thread);
  }
  closedir(tasks);
}

// Returns the time until it must be called again.
long expire_waits(void) {
  long next_ns = ENDLESS, now_ns = real_ns(CLOCK_MONOTONIC);
  for (struct thread *thread = threads; thread < threads + thread_count; thread++) {
    if (!thread->wait.is_entered) continue;
    long left_ns = thread->wait.expires_ns - now_ns;
    if (left_ns <= 0) force_interruption(thread);
    // The stop at a rule for the call can consume the interruption.
    next_ns = MIN(next_ns, left_ns <= 0 ? MILLION : left_ns);
  }
  return next_ns;
}
