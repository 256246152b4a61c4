/* Clocks, randomness, shared memory and the properties of the host. */
#include "preload.h"
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <time.h>

/* So that two timestamps differ, and a loop that waits for the clock ends. */
enum { CLOCK_READ_NS = 1000 };

static int64_t read_clock(bool is_wall) {
  if (me) world()->ahead_ns += CLOCK_READ_NS;
  return (is_wall ? world()->now.wall_ns : world()->now.monotonic_ns) + world()->ahead_ns;
}

int clock_gettime(clockid_t clock, struct timespec *out) {
  int64_t ns = read_clock(clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE);
  *out = (struct timespec){ns / NS_PER_SECOND, ns % NS_PER_SECOND};
  return 0;
}

int gettimeofday(struct timeval *out, void *zone) {
  int64_t ns = read_clock(true);
  *out = (struct timeval){ns / NS_PER_SECOND, ns % NS_PER_SECOND / 1000};
  if (zone) memset(zone, 0, sizeof(struct timezone));
  return 0;
}

time_t time(time_t *out) {
  time_t seconds = read_clock(true) / NS_PER_SECOND;
  if (out) *out = seconds;
  return seconds;
}

void fill_randomly(void *out, size_t size) {
  static uint64_t draws;
  uint64_t state = world()->seed;
  state = next_random(&state) + getpid();
  state = next_random(&state) + draws++;
  state = next_random(&state);
  for (size_t at = 0; at < size; at++) ((unsigned char *)out)[at] = next_random(&state);
}

ssize_t getrandom(void *out, size_t size, unsigned flags) {
  fill_randomly(out, size);
  return size;
}

int getentropy(void *out, size_t size) {
  fill_randomly(out, size);
  return 0;
}

/* OpenSSL. */
int RAND_bytes(unsigned char *out, int size) {
  fill_randomly(out, size);
  return 1;
}

/* libuuid, which PostgreSQL's uuid-ossp uses, mixes in the real thread id. */
void uuid_generate_random(unsigned char out[16]) {
  fill_randomly(out, 16);
  out[6] = (out[6] & 0x0f) | 0x40;
  out[8] = (out[8] & 0x3f) | 0x80;
}

/* Version 1 of RFC 9562. libuuid would use the host's MAC address, and a state file that all seeds share. */
void uuid_generate_time(unsigned char out[16]) {
  const uint64_t ticks_from_1582_to_1970 = 0x01b21dd213814000;
  uint64_t ticks = read_clock(true) / 100 + ticks_from_1582_to_1970;
  const int shifts[8] = {24, 16, 8, 0, 40, 32, 56, 48};
  for (int at = 0; at < 8; at++) out[at] = ticks >> shifts[at];
  out[6] = (out[6] & 0x0f) | 0x10;
  /* The clock sequence is random, because a fault may set the clock back. */
  fill_randomly(out + 8, 2);
  out[8] = (out[8] & 0x3f) | 0x80;
  const unsigned char node[6] = {0x02, 0, 0, 0, world()->port >> 8, world()->port};
  memcpy(out + 10, node, sizeof node);
}

/* Redis reports these in INFO, which ioredis requests for each connection. */
int getrusage(__rusage_who_t who, struct rusage *out) {
  *out = (struct rusage){0};
  return 0;
}

int uname(struct utsname *out) {
  *out = (struct utsname){.sysname = "Linux", .nodename = "faultline", .release = "6.1.0", .machine = "x86_64"};
  return 0;
}

long sysconf(int name) {
  extern long __sysconf(int);
  return name == _SC_PHYS_PAGES ? 1L << 22 : __sysconf(name);
}

/* PostgreSQL's one System V segment would outlive a kill. Its processes inherit an anonymous mapping just as well. */
static size_t segment_size;

int shmget(key_t key, size_t size, int flags) {
  segment_size = size;
  return flags & IPC_CREAT ? 1 : fail(ENOENT);
}

void *shmat(int id, const void *address, int flags) {
  return mmap(NULL, segment_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

int shmdt(const void *address) { return munmap((void *)address, segment_size); }
int shmctl(int id, int command, struct shmid_ds *out) { return command == IPC_RMID ? 0 : fail(EINVAL); }

/* Seeded names of POSIX segments would collide between simulations. */
static const char *segment_path(const char *name) {
  static char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/segments/%s", world()->home, name);
  return path;
}

int shm_open(const char *name, int flags, mode_t mode) { return open(segment_path(name), flags | O_CLOEXEC, mode); }
int shm_unlink(const char *name) { return unlink(segment_path(name)); }
