// Results that contain a time must agree with the node's clocks. A source that cannot be converted is reported.
#include "tracer.h"
#include <sys/socket.h>
#include <sys/time.h>

// In `struct statx`: the times of access, birth, change and modification.
enum { STATX_TIMES_OFFSET = 64, STATX_TIMES = 4, STAT_TIMES = 3, USER_HZ = 100 };

static void convert_file_times(pid_t id, long address, int count) {
  struct timespec times[STATX_TIMES];
  if (!read_memory(id, address, times, count * sizeof *times)) return;
  bool has_changed = false;
  for (int at = 0; at < count; at++) has_changed |= to_node_time(&times[at]);
  if (has_changed) write_memory(id, address, times, count * sizeof *times);
}

static void convert_durations(pid_t id, long address, int count, enum duration_kind kind) {
  long times[2][2];
  if (!address || !read_memory(id, address, times, count * sizeof *times)) return;
  for (int at = 0; at < count; at++) unstretch_duration(times[at], kind);
  write_memory(id, address, times, count * sizeof *times);
}

// The timeout is cut short if the program's buffer is.
static void convert_socket_timeout(pid_t id, const unsigned long arguments[6]) {
  socklen_t size;
  if (read_memory(id, arguments[4], &size, sizeof size) && size == sizeof(struct timeval))
    convert_durations(id, arguments[3], 1, TIMEVAL);
}

static void convert_uptime(pid_t id, long address) {
  long seconds = (node_ns(CLOCK_BOOTTIME) + NS - 1) / NS;
  write_memory(id, address, &seconds, sizeof seconds);
}

long convert_result(struct thread *thread, long result) {
  const unsigned long *arguments = thread->saved.arguments;
  long call = thread->saved.call;
  pid_t id = thread->id;
  if (result < 0) return result;
  if (call == SYS_times) return result + (node_ns(CLOCK_MONOTONIC) - real_ns(CLOCK_MONOTONIC)) / (NS / USER_HZ);
  if (call == SYS_sysinfo) convert_uptime(id, arguments[0]);
  else if (call == SYS_statx) convert_file_times(id, arguments[4] + STATX_TIMES_OFFSET, STATX_TIMES);
  else if (call == SYS_stat || call == SYS_lstat || call == SYS_fstat || call == SYS_newfstatat)
    convert_file_times(id, arguments[call == SYS_newfstatat ? 2 : 1] + offsetof(struct stat, st_atim), STAT_TIMES);
  else if (call == SYS_getsockopt) convert_socket_timeout(id, arguments);
  else if (call == SYS_getitimer) convert_durations(id, arguments[1], 2, TIMEVAL);
  else if (call == SYS_setitimer) convert_durations(id, arguments[2], 2, TIMEVAL);
  else if (call == SYS_timer_gettime || call == SYS_timerfd_gettime) convert_durations(id, arguments[1], 2, TIMESPEC);
  else if (call == SYS_timer_settime || call == SYS_timerfd_settime) convert_durations(id, arguments[3], 2, TIMESPEC);
  return result;
}

static const char *text_of(const char *path) {
  static char text[1 << 20];
  int file = open(path, O_RDONLY);
  size_t size = 0;
  for (ssize_t count; file >= 0 && (count = read(file, text + size, sizeof text - 1 - size)) > 0;) size += count;
  if (file >= 0) close(file);
  text[size] = 0;
  return text;
}

// Returns CLOCK_MONOTONIC if /proc does not show the timer.
long clock_of_timer(const struct thread *thread) {
  int timer = thread->saved.arguments[0];
  if (thread->saved.call == SYS_timerfd_settime) {
    const char *field = strstr(text_of(proc_path(thread->id, "fdinfo", timer)), "clockid:");
    return field ? atol(field + strlen("clockid:")) : CLOCK_MONOTONIC;
  }
  char path[64], label[32];
  snprintf(path, sizeof path, "/proc/%d/timers", thread->id);
  snprintf(label, sizeof label, "ID: %d\nsignal", timer);
  const char *entry = strstr(text_of(path), label), *field = entry ? strstr(entry, "ClockID:") : NULL;
  return field ? atol(field + strlen("ClockID:")) : CLOCK_MONOTONIC;
}

// CPU time stays real, and so must a timer on it. The kernel numbers those clocks below zero.
bool uses_cpu_timer(const struct thread *thread) {
  if (thread->saved.call != SYS_timer_settime && thread->saved.call != SYS_timer_gettime) return false;
  long clock = clock_of_timer(thread);
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

void read_result(struct thread *thread) {
  if (uses_cpu_timer(thread)) return resume(thread, RUNNING, 0);
  thread->complete = convert_result;
  resume(thread, IN_CALL, 0);
}

// Since Linux 5.16, the fdinfo of a ring lists the entries that are about to be submitted.
static bool has_ring_timeout(const struct thread *thread) {
  enum { WAIT_WITH_TIMEOUT = 1 | 8, REGISTERED_RING = 16 };
  const unsigned long *arguments = thread->saved.arguments;
  if ((arguments[3] & WAIT_WITH_TIMEOUT) == WAIT_WITH_TIMEOUT || arguments[3] & REGISTERED_RING) return true;
  const char *entries = text_of(proc_path(thread->id, "fdinfo", arguments[0]));
  return strstr(entries, "TIMEOUT,") || strstr(entries, "opcode:11,") || strstr(entries, "opcode:15,");
}

static bool opens_uptime(const struct thread *thread) {
  long call = thread->saved.call;
  char path[PATH_MAX];
  if (call != SYS_open && call != SYS_openat && call != SYS_openat2) return false;
  return read_path(thread->id, thread->saved.arguments[call != SYS_open], path) && !strcmp(path, "/proc/uptime");
}

// These calls are too coarse to take a time on fast clocks. The C libraries use utimensat instead.
static bool sets_coarse_file_times(const struct thread *thread) {
  long call = thread->saved.call;
  if (call != SYS_utime && call != SYS_utimes && call != SYS_futimesat) return false;
  return thread->saved.arguments[call == SYS_futimesat ? 2 : 1];
}

static void report_once(bool *is_reported, const char *source) {
  if (!*is_reported) emit((struct event){.type = REAL_TIME}, source, NULL);
  *is_reported = true;
}

void detect_real_time(const struct thread *thread) {
  static bool has_ring, has_uptime, has_utimes;
  bool is_fast = has_fast_clocks();
  if (thread->saved.call == SYS_io_uring_enter && !has_ring && has_ring_timeout(thread))
    report_once(&has_ring, "io_uring");
  if (is_fast && !has_uptime && opens_uptime(thread)) report_once(&has_uptime, "/proc/uptime");
  if (is_fast && sets_coarse_file_times(thread)) report_once(&has_utimes, "utimes");
}

// Returns the address of the real times for a call of utimensat, or 0 if its own will do.
long real_file_times(struct thread *thread) {
  struct timespec times[2];
  if (thread->saved.call != SYS_utimensat) return 0;
  if (!read_memory(thread->id, thread->saved.arguments[2], times, sizeof times)) return 0;
  bool has_changed = from_node_time(&times[0]);
  has_changed |= from_node_time(&times[1]);
  return has_changed ? fill_slot(thread, times) : 0;
}
