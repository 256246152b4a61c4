/* Processes and threads, with virtual pids. */
#include "preload.h"
#include <pthread.h>

typedef struct {
  Task *task;
  void *(*run)(void *), *argument;
  sigset_t signals;
} ThreadStart;

pid_t getpid(void) { return me ? me->pid : FIRST_PID; }
pid_t getppid(void) { return me ? me->parent_pid : FIRST_PID - 1; }
/* The whole server stays in one process group, so that one signal ends it. */
pid_t setsid(void) { return getpid(); }
int setpgid(pid_t pid, pid_t group) { return 0; }

static Task *add_task(void) {
  Task *task = world()->tasks;
  while (task->state != UNUSED) task++;
  if (task == world()->tasks + world()->task_count && ++world()->task_count == MAX_TASKS)
    refuse("has %d processes and threads", MAX_TASKS);
  *task = (Task){.state = ALIVE, .is_due = true, .deadline_ns = NEVER, .alarm_ns = NEVER};
  task->real_pid = task->real_tid = syscall(SYS_getpid);
  task->pid = getpid();
  task->parent_pid = getppid();
  return task;
}

void begin_lockstep(void) {
  /* The directory has two links, and one for each thread. */
  struct stat threads;
  if (stat("/proc/self/task", &threads) == 0 && threads.st_nlink > 3) refuse("starts threads before it listens");
  if (!realpath("/proc/self/exe", world()->program)) refuse("needs /proc (%m)");
  me = add_task();
  me->listens = true;
  write_power_marker();
  park(world()->now.monotonic_ns);
}

pid_t fork(void) {
  if (!me) return REAL(fork)();
  Task *child = add_task();
  child->parent_pid = me->pid;
  child->pid = FIRST_PID + ++world()->forks;
  memcpy(child->holds, me->holds, sizeof me->holds);
  sigset_t before = block_signals();
  pid_t real_pid = REAL(fork)();
  if (real_pid < 0) refuse("cannot fork on this host (%m)");
  if (real_pid) child->real_pid = child->real_tid = real_pid;
  else {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    me = child;
    await_turn();
  }
  sigprocmask(SIG_SETMASK, &before, NULL);
  return real_pid ? child->pid : 0;
}

static void *run_thread(void *given) {
  ThreadStart *start = given;
  me = start->task;
  me->real_tid = syscall(SYS_gettid);
  await_turn();
  sigprocmask(SIG_SETMASK, &start->signals, NULL);
  void *result = start->run(start->argument);
  block_signals();
  me->state = UNUSED;
  me = NULL;
  end_turn();
  return result;
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *), void *argument) {
  if (!me) return REAL(pthread_create)(thread, attributes, run, argument);
  /* Not allocated, because the caller may be the allocator. */
  static ThreadStart starts[MAX_TASKS];
  Task *task = add_task();
  task->is_thread = true;
  ThreadStart *start = &starts[task - world()->tasks];
  *start = (ThreadStart){task, run, argument, block_signals()};
  if (REAL(pthread_create)(thread, attributes, run_thread, start)) refuse("cannot start a thread on this host");
  sigprocmask(SIG_SETMASK, &start->signals, NULL);
  return 0;
}

/* As a shared library, jemalloc would start its thread without the function above. */
int mallctl(const char *name, void *old, size_t *old_size, void *value, size_t size) {
  return value && !strcmp(name, "background_thread") ? 0 : REAL(mallctl)(name, old, old_size, value, size);
}

/* A process group counts as its leader. */
int kill(pid_t pid, int number) {
  if (!me) return abs(pid) < FIRST_PID - 1 ? REAL(kill)(pid, number) : fail(ESRCH);
  EACH_TASK(task, world()) {
    if (task->state == UNUSED || task->is_thread || task->pid != abs(pid)) continue;
    task->is_due = true;
    return task->state == ZOMBIE ? 0 : REAL(kill)(task->real_pid, number);
  }
  return fail(ESRCH);
}

static pid_t reap(pid_t wanted, int *status) {
  bool has_children = false;
  EACH_TASK(task, world()) {
    if (task->state == UNUSED || task->parent_pid != me->pid || (wanted != -1 && wanted != task->pid)) continue;
    has_children = true;
    if (task->state != ZOMBIE) continue;
    REAL(waitpid)(task->real_pid, status, 0);
    task->state = UNUSED;
    return task->pid;
  }
  return has_children ? 0 : fail(ECHILD);
}

pid_t waitpid(pid_t pid, int *status, int options) {
  if (!me) return REAL(waitpid)(pid, status, options);
  pid_t reaped;
  while (!(reaped = reap(pid, status)) && !(options & WNOHANG)) park(NEVER);
  return reaped;
}

pid_t wait3(int *status, int options, struct rusage *usage) {
  return me ? waitpid(-1, status, options) : REAL(wait3)(status, options, usage);
}

int system(const char *command) {
  if (me) refuse("runs another program (%s)", command);
  return REAL(system)(command);
}

FILE *popen(const char *command, const char *mode) {
  if (me) refuse("runs another program (%s)", command);
  return REAL(popen)(command, mode);
}
