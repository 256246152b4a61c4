/* Turns each blocking call into a wait for the next turn. */
#include "preload.h"
#include <pthread.h>
#include <semaphore.h>
#include <sys/time.h>

/* Polling takes time, so that it cannot keep the simulation or other tasks from running. */
enum { POLL_NS = 20000, MAX_WAITS_PER_TURN = 1000 };

__thread Task *me __attribute__((tls_model("initial-exec")));
static int waits_in_turn;

/* Without dlsym or malloc, because jemalloc reads the clock while it initializes. */
World *world(void) {
  static World *it;
  if (!it) it = (World *)syscall(SYS_mmap, 0L, sizeof *it, PROT_READ | PROT_WRITE, MAP_SHARED, WORLD_FD, 0L);
  return it;
}

void refuse(const char *format, ...) {
  va_list values;
  va_start(values, format);
  vsnprintf(world()->refusal, sizeof world()->refusal, format, values);
  _exit(1);
}

int fail(int error) {
  errno = error;
  return -1;
}

sigset_t block_signals(void) {
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  return before;
}

void await_turn(void) {
  while (!__atomic_exchange_n(&me->has_turn, 0, __ATOMIC_SEQ_CST))
    syscall(SYS_futex, &me->has_turn, FUTEX_WAIT, 0, NULL);
  waits_in_turn = 0;
}

void end_turn(void) { syscall(SYS_write, PARKED_FD, &(uint64_t){1}, sizeof(uint64_t)); }

/* Signal handlers run only when the task has its turn again. */
bool park(int64_t deadline_ns) {
  sigset_t before = block_signals(), pending;
  me->deadline_ns = deadline_ns;
  end_turn();
  await_turn();
  bool is_interrupted = false;
  sigpending(&pending);
  for (int number = 1; number <= SIGSYS; number++)
    is_interrupted |= sigismember(&pending, number) && !sigismember(&before, number);
  sigprocmask(SIG_SETMASK, &before, NULL);
  return is_interrupted;
}

static int64_t after(int64_t ns) { return world()->now.monotonic_ns + world()->ahead_ns + ns; }
static int64_t ns_of_spec(const struct timespec *it) { return it->tv_sec * NS_PER_SECOND + it->tv_nsec; }
static int64_t ns_of_value(const struct timeval *it) { return it->tv_sec * NS_PER_SECOND + it->tv_usec * 1000; }

int64_t begin_wait(int64_t timeout_ns) {
  if (++waits_in_turn > MAX_WAITS_PER_TURN) park(after(POLL_NS));
  return timeout_ns < 0 ? NEVER : after(timeout_ns ?: POLL_NS);
}

int epoll_wait(int fd, struct epoll_event *events, int max, int ms) {
  return me ? WAIT_FOR(REAL(epoll_wait)(fd, events, max, 0), ms * 1000000LL) : REAL(epoll_wait)(fd, events, max, ms);
}

int poll(struct pollfd *fds, nfds_t count, int ms) {
  return me ? WAIT_FOR(REAL(poll)(fds, count, 0), ms * 1000000LL) : REAL(poll)(fds, count, ms);
}

static int select_now(int count, fd_set *sets[3], const fd_set wanted[3]) {
  for (int i = 0; i < 3; i++)
    if (sets[i]) *sets[i] = wanted[i];
  return REAL(select)(count, sets[0], sets[1], sets[2], &(struct timeval){0});
}

int select(int count, fd_set *readable, fd_set *writable, fd_set *failed, struct timeval *timeout) {
  if (!me) return REAL(select)(count, readable, writable, failed, timeout);
  fd_set *sets[] = {readable, writable, failed}, wanted[3] = {0};
  for (int i = 0; i < 3; i++)
    if (sets[i]) wanted[i] = *sets[i];
  return WAIT_FOR(select_now(count, sets, wanted), timeout ? ns_of_value(timeout) : -1);
}

int nanosleep(const struct timespec *span, struct timespec *left) {
  if (!me) return REAL(nanosleep)(span, left);
  int64_t until_ns = after(ns_of_spec(span));
  int status = WAIT_FOR(0, ns_of_spec(span));
  int64_t left_ns = until_ns > after(0) ? until_ns - after(0) : 0;
  if (left) *left = (struct timespec){left_ns / NS_PER_SECOND, left_ns % NS_PER_SECOND};
  return status;
}

int usleep(useconds_t us) { return me ? WAIT_FOR(0, us * 1000LL) : REAL(usleep)(us); }
unsigned sleep(unsigned seconds) { return nanosleep(&(struct timespec){seconds, 0}, NULL) ? seconds : 0; }

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *old) {
  if (!me) return REAL(setitimer)(which, timer, old);
  if (which != ITIMER_REAL || old || ns_of_value(&timer->it_interval)) refuse("uses an interval timer (setitimer)");
  me->alarm_ns = ns_of_value(&timer->it_value) ? after(ns_of_value(&timer->it_value)) : NEVER;
  return 0;
}

/* A semaphore has the same address in all processes, because they are forked. Spurious wakeups are allowed. */
static int wake(const void *awaited) {
  EACH_TASK(task, world()) task->is_due |= task->awaited == awaited;
  return 0;
}

int sem_wait(sem_t *semaphore) {
  if (!me) return REAL(sem_wait)(semaphore);
  me->awaited = semaphore;
  return WAIT_FOR(sem_trywait(semaphore) == 0, -1) > 0 ? 0 : -1;
}

int sem_post(sem_t *semaphore) {
  if (me) wake(semaphore);
  return REAL(sem_post)(semaphore);
}

/* dlsym may find the condition variables of glibc 2.2. */
#define REAL_COND(name) ((__typeof__(name) *)dlvsym(RTLD_NEXT, #name, "GLIBC_2.3.2"))

static int wait_for_condition(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t end_ns) {
  me->awaited = condition;
  pthread_mutex_unlock(mutex);
  park(end_ns);
  while (pthread_mutex_trylock(mutex)) park(after(POLL_NS));
  return world()->now.monotonic_ns < end_ns ? 0 : ETIMEDOUT;
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  return me ? wait_for_condition(condition, mutex, NEVER) : REAL_COND(pthread_cond_wait)(condition, mutex);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
  if (!me) return REAL_COND(pthread_cond_timedwait)(condition, mutex, end);
  /* The two clocks are decades apart, so the time shows which one it belongs to. */
  Conditions *now = &world()->now;
  int64_t ns = ns_of_spec(end);
  return wait_for_condition(condition, mutex, ns > now->wall_ns / 2 ? ns - now->wall_ns + now->monotonic_ns : ns);
}

int pthread_cond_signal(pthread_cond_t *it) { return me ? wake(it) : REAL_COND(pthread_cond_signal)(it); }
int pthread_cond_broadcast(pthread_cond_t *it) { return me ? wake(it) : REAL_COND(pthread_cond_broadcast)(it); }
