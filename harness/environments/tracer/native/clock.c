// A shifted clock reads: real time + shift + drift * (real time - since).
#include "tracer.h"
#include <linux/futex.h>
#include <sys/time.h>
#include <sys/timex.h>

// These functions are copied into the program, so that reading a clock never stops it. They may use only each other.
#define STUB __attribute__((section("stubs"), no_sanitize("address", "undefined"), noinline)) static

#define WALL_CLOCKS (1 << CLOCK_REALTIME | 1 << CLOCK_TAI)
#define SHIFTED_CLOCKS (WALL_CLOCKS | 1 << CLOCK_MONOTONIC | 1 << CLOCK_MONOTONIC_RAW | 1 << CLOCK_BOOTTIME)

// An upper bound for clock_gettime and its helpers.
enum { VDSO_FUNCTION_BYTES = 4096 };

typedef int (*clock_reader)(int, struct timespec *);

// A coarse clock lags, so it could go back when the drift changes. Returns -1 for a clock that is not shifted.
STUB int precise_clock(int clock) {
  if (clock == CLOCK_REALTIME_COARSE || clock == CLOCK_MONOTONIC_COARSE) return clock - CLOCK_REALTIME_COARSE;
  return clock >= 0 && clock < CLOCKS && (SHIFTED_CLOCKS >> clock & 1) ? clock : -1;
}

STUB long shift_at(volatile struct shared *page, int clock, long now_ns) {
  long elapsed = now_ns - page->clocks[clock].since_ns, drift = page->drift_ppm;
  return page->clocks[clock].shift_ns + elapsed / MILLION * drift + elapsed % MILLION * drift / MILLION;
}

STUB long shifted_ns(volatile struct shared *page, clock_reader read_real, int clock) {
  for (;;) {
    long version = __atomic_load_n(&page->version, __ATOMIC_ACQUIRE);
    struct timespec now;
    read_real(clock, &now);
    long now_ns = now.tv_sec * NS + now.tv_nsec, shifted = now_ns + shift_at(page, clock, now_ns);
    // The shift must be read before the version is read again.
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
    if (version & 1 || version != __atomic_load_n(&page->version, __ATOMIC_RELAXED)) continue;
    if (page->clocks[clock].read_version != version) page->clocks[clock].read_version = version;
    return shifted;
  }
}

// The caller is a copy of a stub, and so inside the aligned code.
STUB struct code_header *own_header(void) { return (void *)((long)__builtin_return_address(0) & -CODE_BYTES); }

STUB long own_ns(int clock) {
  struct code_header *header = own_header();
  return shifted_ns((void *)((char *)header + CODE_BYTES), (clock_reader)header->real_clock, clock);
}

STUB long stub_clock_gettime(int clock, struct timespec *time) {
  if (precise_clock(clock) < 0) return ((clock_reader)own_header()->real_clock)(clock, time);
  long now_ns = own_ns(precise_clock(clock));
  time->tv_sec = now_ns / NS;
  time->tv_nsec = now_ns % NS;
  return 0;
}

STUB long stub_gettimeofday(struct timeval *time, struct timezone *zone) {
  if (zone) zone->tz_minuteswest = zone->tz_dsttime = 0;
  if (!time) return 0;
  long now_ns = own_ns(CLOCK_REALTIME);
  time->tv_sec = now_ns / NS;
  time->tv_usec = now_ns % NS / 1000;
  return 0;
}

STUB long stub_time(long *time) {
  long seconds = own_ns(CLOCK_REALTIME) / NS;
  if (time) *time = seconds;
  return seconds;
}

// From the start of the code. Returns 0 for a symbol without a stub.
long stub_offset(const char *symbol) {
  long base = STUBS_OFFSET - (long)__start_stubs;
  if (!strcmp(symbol, "clock_gettime")) return base + (long)stub_clock_gettime;
  if (!strcmp(symbol, "gettimeofday")) return base + (long)stub_gettimeofday;
  return strcmp(symbol, "time") ? 0 : base + (long)stub_time;
}

long real_ns(int clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * NS + now.tv_nsec;
}

// Unlike the program's own readings, this is no evidence of a fault.
long node_ns(int clock) {
  long now_ns = real_ns(clock);
  return now_ns + shift_at(shared, clock, now_ns);
}

// The correct time of a run: `speed` times as fast as real time since an origin that all of its tracers share.
static struct { long speed, origins_ns[CLOCKS]; } timeline = {.speed = 1};

static long correct_shift(int clock, long now_ns) {
  return (timeline.speed - 1) * (now_ns - timeline.origins_ns[clock]);
}

bool has_fast_clocks(void) { return timeline.speed > 1; }

// How the wall clock has related to real time, oldest first.
static struct period { long since_ns, shift_ns, drift_ppm; } * periods;
static int period_count;

static void begin_period(void) {
  periods = realloc(periods, (period_count + 1) * sizeof *periods);
  if (!periods) fail("out of memory");
  periods[period_count++] = (struct period){shared->clocks[CLOCK_REALTIME].since_ns,
                                            shared->clocks[CLOCK_REALTIME].shift_ns, shared->drift_ppm};
}

static bool set_time(struct timespec *time, __int128 ns) {
  if (ns < 0) return false;
  *time = (struct timespec){MIN(ns / NS, LONG_MAX), ns % NS};
  return true;
}

// Files keep real times. A node sees what its clock read then. Returns false if the time needs no change.
bool to_node_time(struct timespec *time) {
  __int128 real = (__int128)time->tv_sec * NS + time->tv_nsec;
  for (int at = period_count - 1; at >= 0; at--) {
    __int128 elapsed = real - periods[at].since_ns;
    if (elapsed > 0) return set_time(time, real + periods[at].shift_ns + elapsed * periods[at].drift_ppm / MILLION);
  }
  return false;
}

// Finds the latest moment at which the clock read this time. A time that it skipped becomes the moment of that jump.
bool from_node_time(struct timespec *time) {
  if ((unsigned long)time->tv_nsec >= NS) return false; // UTIME_NOW and UTIME_OMIT
  __int128 read = (__int128)time->tv_sec * NS + time->tv_nsec, end = (__int128)LONG_MAX * NS;
  for (int at = period_count - 1; at >= 0; end = periods[at--].since_ns) {
    __int128 elapsed = read - periods[at].since_ns - periods[at].shift_ns, rate = MILLION + periods[at].drift_ppm;
    if (elapsed > 0) return set_time(time, MIN(periods[at].since_ns + (elapsed * MILLION + rate - 1) / rate, end));
  }
  return read > end && set_time(time, end);
}

// Must precede the start of the program. The origin is on the wall clock, which containers share with their host.
void set_speed(long speed, long origin_ms) {
  timeline.speed = speed;
  shared->drift_ppm = (speed - 1) * MILLION;
  for (int clock = 0; clock < CLOCKS; clock++) {
    if (precise_clock(clock) != clock) continue;
    long offset_ns = clock == CLOCK_REALTIME ? 0 : real_ns(clock) - real_ns(CLOCK_REALTIME);
    shared->clocks[clock].since_ns = timeline.origins_ns[clock] = origin_ms * MILLION + offset_ns;
  }
  begin_period();
}

static long error_ns(int clock) {
  long now_ns = real_ns(clock);
  return shift_at(shared, clock, now_ns) - correct_shift(clock, now_ns);
}

// A monotonic clock keeps its shift after a reset, because it must not go back.
void set_clocks(long jump_ns, long drift_ppm, bool resets) {
  // The waits start again, with their deadlines on the new clocks. None of them returns before the change is complete.
  for (struct thread *thread = threads; thread < threads + thread_count; thread++) {
    long action = thread->state == IN_CALL ? rules[thread->saved.call].action : PASS;
    if (action == DEADLINE || action == TIMEOUT) force_interruption(thread);
  }
  __atomic_add_fetch(&shared->version, 1, __ATOMIC_SEQ_CST);
  // Readers must see the odd version before any change, and before the time of the change is read.
  __atomic_thread_fence(__ATOMIC_SEQ_CST);
  for (int clock = 0; clock < CLOCKS; clock++) {
    if (precise_clock(clock) != clock) continue;
    long now_ns = real_ns(clock), shift_ns = shift_at(shared, clock, now_ns);
    if (WALL_CLOCKS >> clock & 1) shift_ns = resets ? correct_shift(clock, now_ns) : shift_ns + jump_ns;
    shared->clocks[clock].since_ns = now_ns;
    shared->clocks[clock].shift_ns = shift_ns;
  }
  shared->drift_ppm = drift_ppm;
  begin_period();
  __atomic_add_fetch(&shared->version, 1, __ATOMIC_SEQ_CST);
}

// The arguments are the version, and for the wall and the monotonic clock: its error and the last version read.
// The result is whether the program has set a timer.
void emit_clocks(void) {
  long wall_read = 0, monotonic_read = 0;
  for (int clock = 0; clock < CLOCKS; clock++) {
    long *read = WALL_CLOCKS >> clock & 1 ? &wall_read : &monotonic_read;
    if (shared->clocks[clock].read_version > *read) *read = shared->clocks[clock].read_version;
  }
  long wall = error_ns(CLOCK_REALTIME);
  long monotonic = error_ns(CLOCK_MONOTONIC);
  struct event event = {.type = CLOCK, .arguments = {shared->version, wall, wall_read, monotonic, monotonic_read}};
  event.result = has_set_timer;
  emit(event, "", NULL);
}

static long shift_timex(struct thread *thread, long result) {
  long address = thread->saved.call == SYS_adjtimex ? thread->saved.arguments[0] : thread->saved.arguments[1];
  struct timex state;
  if (result < 0 || !read_memory(thread->id, address, &state, sizeof state)) return result;
  long now_ns = shifted_ns(shared, clock_gettime, CLOCK_REALTIME);
  state.time = (struct timeval){now_ns / NS, now_ns % NS / (state.status & STA_NANO ? 1 : 1000)};
  write_memory(thread->id, address + offsetof(struct timex, time), &state.time, sizeof state.time);
  return result;
}

// For a program that bypasses the vDSO. Where the vDSO makes the call itself, the stub adds the shift.
void answer_clock_call(struct thread *thread) {
  const struct registers *r = &thread->saved;
  if (r->call == SYS_adjtimex || r->call == SYS_clock_adjtime) {
    thread->complete = shift_timex;
    return resume(thread, IN_CALL, 0);
  }
  int clock = r->call == SYS_clock_gettime ? precise_clock(r->arguments[0]) : CLOCK_REALTIME;
  long field = code_address(thread) + offsetof(struct code_header, real_clock);
  long real_clock = ptrace(PTRACE_PEEKDATA, thread->id, field, 0);
  bool is_from_vdso = labs(r->return_address - real_clock) < VDSO_FUNCTION_BYTES;
  if (clock < 0 || is_from_vdso) return resume(thread, RUNNING, 0);
  long now_ns = shifted_ns(shared, clock_gettime, clock);
  long time[] = {now_ns / NS, now_ns % NS / (r->call == SYS_gettimeofday ? 1000 : 1)};
  long to = r->call == SYS_clock_gettime ? r->arguments[1] : r->arguments[0];
  bool is_seconds = r->call == SYS_time;
  if (to && !write_memory(thread->id, to, time, is_seconds ? sizeof *time : sizeof time)) resume(thread, RUNNING, 0);
  else return_from_call(thread, is_seconds ? time[0] : 0);
}

// Only sleeps and timers accept other clocks than the wall clock and the monotonic one. No machine is up for 30 years,
// so the deadline tells these two apart, also where the call or /proc does not.
static int clock_of_deadline(const struct thread *thread, bool is_timer, const struct timespec *deadline) {
  long clock = is_timer ? clock_of_timer(thread) : CLOCK_MONOTONIC;
  if (thread->saved.call == SYS_clock_nanosleep) clock = (int)thread->saved.arguments[0];
  if (clock == CLOCK_TAI) return CLOCK_TAI;
  if (clock == CLOCK_BOOTTIME || clock == CLOCK_BOOTTIME_ALARM) return CLOCK_BOOTTIME;
  return deadline->tv_sec > NS ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

// The kernel compares an absolute deadline with the real clock.
void translate_deadline(struct thread *thread, const struct rule *rule) {
  const struct registers *r = &thread->saved;
  bool is_timer = rule->is_array, is_absolute = r->arguments[1] & TIMER_ABSTIME;
  if (uses_cpu_timer(thread)) return resume(thread, RUNNING, 0);
  if (is_timer && !is_absolute) return stretch_timer(thread, rule);
  if (r->call == SYS_clock_nanosleep && !is_absolute) return scale_timeout(thread);
  if (r->call == SYS_futex && (r->arguments[1] & 0x7f) == FUTEX_WAIT) return scale_timeout(thread);
  struct timespec times[2] = {0}, *time = &times[rule->is_array];
  long from = thread->saved.arguments[rule->operand];
  bool is_read = read_memory(thread->id, from, times, (rule->is_array + 1) * sizeof *time);
  if (!is_read && errno == EPERM) fail("a process hides its deadlines with PR_SET_DUMPABLE");
  if (is_timer) thread->complete = convert_result;
  if (!is_read || time->tv_sec <= 0 || time->tv_sec > 4L * NS || (unsigned long)time->tv_nsec >= NS)
    return resume(thread, is_timer ? IN_CALL : RUNNING, 0);
  int clock = clock_of_deadline(thread, is_timer, time);
  long now_ns = real_ns(clock);
  __int128 left_ns = time->tv_sec * NS + time->tv_nsec - now_ns - shift_at(shared, clock, now_ns);
  __int128 due_ns = now_ns + left_ns * MILLION / (MILLION + (is_timer ? timer_drift_ppm() : shared->drift_ppm)) + 1;
  has_set_timer |= is_timer;
  if (is_timer) stretch_duration((long *)times, TIMESPEC);
  if (due_ns > 0) *time = (struct timespec){due_ns / NS, due_ns % NS};
  replace_argument(thread, rule->operand, times);
}
