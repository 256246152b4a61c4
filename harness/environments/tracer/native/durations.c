// The kernel measures a duration on the real clock, but it must not end early on the node's drifting one.
#include "tracer.h"
#include <sys/time.h>

long slowest_drift_ppm;
bool has_set_timer;

static long to_real_ns(long on_node_ns, long drift_ppm) {
  __int128 rate = MILLION + drift_ppm, duration_ns = ((__int128)on_node_ns * MILLION + rate - 1) / rate;
  return MIN(duration_ns, (__int128)MAX_SECONDS * NS);
}

static long left_ns(const struct thread *thread) {
  long now_ns = node_ns(CLOCK_MONOTONIC);
  return MAX(0, thread->wait.due_ns - now_ns);
}

static void report_time_left(struct thread *thread, long address, enum duration_kind kind) {
  long time[2];
  encode_duration(time, kind, thread->state == HELD ? 0 : left_ns(thread));
  struct iovec from = {time, sizeof time}, to = {(void *)address, sizeof time};
  if (address) process_vm_writev(thread->id, &from, 1, &to, 1, 0);
}

static long complete_wait(struct thread *thread, long result) {
  const struct wait *wait = wait_of(thread->id, &thread->saved);
  bool is_sleep = wait->call == SYS_nanosleep || wait->call == SYS_clock_nanosleep;
  thread->wait.keeps_due_time = result == -ERESTARTNOHAND || result == -ERESTARTSYS || result == -EINTR;
  if (result == -EINTR) force_interruption(thread);
  // If the clock slows down just before the timeout, the thread may see the timeout and not the interruption.
  if (result == wait->timeout_result && left_ns(thread) > 0) thread->state = HELD;
  if (wait->counts_down) report_time_left(thread, thread->saved.arguments[wait->operand], wait->kind);
  if (is_sleep && thread->wait.keeps_due_time)
    report_time_left(thread, thread->saved.arguments[wait->operand + 1], TIMESPEC);
  return result;
}

// Returns the time until it must be called again.
long release_held_waits(void) {
  long next_ns = ENDLESS;
  for (struct thread *thread = threads; thread < threads + thread_count; thread++) {
    if (thread->state != HELD) continue;
    long real_left_ns = to_real_ns(left_ns(thread), shared->drift_ppm);
    if (real_left_ns == 0) resume(thread, RUNNING, 0);
    else next_ns = MIN(next_ns, real_left_ns);
  }
  return next_ns;
}

// By default, the kernel may prolong any sleep by this much. See PR_SET_TIMERSLACK.
enum { TIMER_SLACK_NS = 50 * 1000 };

// Go's runtime takes thousands of these each second. Unless the clocks are slow, they need no stop at their exit.
static bool is_negligible_sleep(const struct wait *wait, long duration_ns) {
  return wait->call == SYS_nanosleep && duration_ns < TIMER_SLACK_NS && shared->drift_ppm >= 0;
}

// Each change of the clocks interrupts the wait, which then comes here again with what is left of its timeout.
void scale_timeout(struct thread *thread) {
  const struct wait *wait = wait_of(thread->id, &thread->saved);
  if (!thread->wait.keeps_due_time) {
    long duration_ns = timeout_ns(thread->id, wait, &thread->saved);
    if (duration_ns == UNKNOWN && errno == EPERM) fail("a process hides its timeouts with PR_SET_DUMPABLE");
    if (duration_ns == UNKNOWN || duration_ns == ENDLESS || duration_ns == 0) return resume(thread, RUNNING, 0);
    if (is_negligible_sleep(wait, duration_ns)) return resume(thread, RUNNING, 0);
    thread->wait.due_ns = node_ns(CLOCK_MONOTONIC) + duration_ns;
  }
  thread->wait.keeps_due_time = false;
  thread->complete = complete_wait;
  long real_left_ns = to_real_ns(left_ns(thread), shared->drift_ppm), slot[SLOT_WORDS] = {0};
  if (wait->kind == MILLISECONDS)
    return set_argument(thread, wait->operand, MIN((real_left_ns + MILLION - 1) / MILLION, INT_MAX));
  encode_duration(slot, wait->kind, real_left_ns);
  replace_argument(thread, wait->operand, slot);
}

// A timer or the timeout of a socket cannot be corrected when the rate changes, so it is set for the slowest rate.
long timer_drift_ppm(void) { return slowest_drift_ppm ? MIN(slowest_drift_ppm, shared->drift_ppm) : shared->drift_ppm; }

void stretch_duration(long time[2], enum duration_kind kind) {
  long duration_ns = decode_duration(time, kind);
  if (duration_ns == 0 || duration_ns == ENDLESS) return;
  has_set_timer = true;
  encode_duration(time, kind, to_real_ns(duration_ns, timer_drift_ppm()));
}

// A program that reads a duration and sets it again must get the same timer.
void unstretch_duration(long time[2], enum duration_kind kind) {
  long duration_ns = decode_duration(time, kind);
  if (duration_ns == 0 || duration_ns == ENDLESS) return;
  __int128 on_node_ns = (__int128)duration_ns * (MILLION + timer_drift_ppm()) / MILLION;
  encode_duration(time, kind, MAX(1, MIN(on_node_ns, (__int128)MAX_SECONDS * NS)));
}

static long complete_alarm(struct thread *thread, long result) {
  const struct itimerval *before = (void *)shared->slots[thread - threads];
  long left[2] = {before->it_value.tv_sec, before->it_value.tv_usec};
  unstretch_duration(left, TIMEVAL);
  long seconds = left[0], microseconds = left[1];
  // Rounded as the kernel does.
  return seconds + (seconds ? microseconds >= MILLION / 2 : microseconds > 0);
}

// alarm takes whole seconds, and sets the same timer as setitimer.
static void stretch_alarm(struct thread *thread) {
  long times[SLOT_WORDS] = {0, 0, (unsigned)thread->saved.arguments[0], 0};
  stretch_duration(times + 2, TIMEVAL);
  long slot = fill_slot(thread, times);
  thread->complete = complete_alarm;
  substitute_call(thread, SYS_setitimer, (long[6]){ITIMER_REAL, slot, slot});
}

void stretch_timer(struct thread *thread, const struct rule *rule) {
  long call = thread->saved.call, times[SLOT_WORDS] = {0};
  if (call == SYS_alarm) return stretch_alarm(thread);
  enum duration_kind kind = call == SYS_setitimer || call == SYS_setsockopt ? TIMEVAL : TIMESPEC;
  size_t size = (rule->is_array + 1) * sizeof(struct timespec);
  bool is_read = read_memory(thread->id, thread->saved.arguments[rule->operand], times, size);
  if (!is_read && errno == EPERM) fail("a process hides its timers with PR_SET_DUMPABLE");
  if (!is_read) return resume(thread, RUNNING, 0);
  stretch_duration(times, kind);
  stretch_duration(times + 2, kind);
  thread->complete = convert_result;
  replace_argument(thread, rule->operand, times);
}
