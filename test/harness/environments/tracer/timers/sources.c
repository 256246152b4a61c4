// Compares each source of time with the clocks, and prints the names of those that disagree. Run it at speed 50, on a
// time line that began a minute ago, so that real time is most of an hour behind.
#define _GNU_SOURCE
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <time.h>
#include <unistd.h>

// The kernel's tick, and the whole seconds of some sources.
#define GRANULARITY 2.0
#define LENGTH 100000

static double seconds(struct timespec time) { return time.tv_sec + time.tv_nsec / 1e9; }

static double now(int clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return seconds(time);
}

static void expect(const char *name, double value, double min, double max) {
  if (value < min - GRANULARITY || value > max + GRANULARITY) printf("%s: %f is not in %f..%f; ", name, value, min, max);
}

static void check_files(void) {
  double before = now(CLOCK_REALTIME);
  int file = open("new", O_CREAT | O_WRONLY, 0600);
  double after = now(CLOCK_REALTIME);
  struct stat status;
  fstat(file, &status);
  expect("fstat", seconds(status.st_mtim), before, after);
  stat("new", &status);
  expect("stat", seconds(status.st_ctim), before, after);
  struct statx extended;
  statx(AT_FDCWD, "new", 0, STATX_ALL, &extended);
  expect("statx", extended.stx_mtime.tv_sec, before, after);
  for (long time = 1000; time < after * 2; time += after - 2000) {
    utimensat(AT_FDCWD, "new", (struct timespec[]){{0, UTIME_OMIT}, {time, 0}}, 0);
    stat("new", &status);
    expect("utimensat", seconds(status.st_mtim), time, time);
  }
}

static void check_uptime(void) {
  struct sysinfo info;
  double before = now(CLOCK_BOOTTIME);
  sysinfo(&info);
  expect("sysinfo", info.uptime, before, now(CLOCK_BOOTTIME));
  before = now(CLOCK_MONOTONIC);
  clock_t ticks = times(NULL);
  sleep(10);
  ticks = times(NULL) - ticks;
  expect("times", (double)ticks / sysconf(_SC_CLK_TCK), 10, now(CLOCK_MONOTONIC) - before);
}

static double start;

static void expect_rest(const char *name, double rest) {
  expect(name, rest, LENGTH - (now(CLOCK_MONOTONIC) - start), LENGTH);
}

static void check_timers(void) {
  struct itimerspec length = {.it_value = {LENGTH, 0}}, rest;
  start = now(CLOCK_MONOTONIC);
  int file = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(file, 0, &length, NULL);
  timerfd_gettime(file, &rest);
  expect_rest("timerfd_gettime", seconds(rest.it_value));
  timerfd_settime(file, TFD_TIMER_ABSTIME, &(struct itimerspec){0}, &rest);
  expect_rest("timerfd_settime", seconds(rest.it_value));
  timer_t timer;
  timer_create(CLOCK_MONOTONIC, NULL, &timer);
  timer_settime(timer, 0, &length, NULL);
  timer_gettime(timer, &rest);
  expect_rest("timer_gettime", seconds(rest.it_value));
  struct itimerval interval;
  alarm(LENGTH);
  getitimer(ITIMER_REAL, &interval);
  expect_rest("getitimer", interval.it_value.tv_sec);
  expect_rest("alarm", alarm(LENGTH));
  setitimer(ITIMER_REAL, &(struct itimerval){0}, &interval);
  expect_rest("setitimer", interval.it_value.tv_sec);

  struct timeval timeout = {LENGTH, 0};
  int connection = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  getsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout});
  expect("SO_RCVTIMEO", timeout.tv_sec, LENGTH, LENGTH);
}

static volatile sig_atomic_t has_expired;

static void on_alarm(int signal) { has_expired = 1; }

static void check_cpu_timer(void) {
  timer_t timer;
  signal(SIGALRM, on_alarm);
  timer_create(CLOCK_PROCESS_CPUTIME_ID, NULL, &timer);
  double before = now(CLOCK_PROCESS_CPUTIME_ID);
  timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 200000000}}, NULL);
  while (!has_expired) continue;
  if (now(CLOCK_PROCESS_CPUTIME_ID) - before < 0.19) printf("a timer on CPU time expired early; ");
}

int main(void) {
  check_files();
  check_uptime();
  check_timers();
  check_cpu_timer();
  puts("done");
}
