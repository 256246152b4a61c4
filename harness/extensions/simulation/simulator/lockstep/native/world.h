/* The memory that the conductor shares with every process of one server. Only one of them runs at a time. */
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_TASKS = 300, MAX_CONNECTIONS = 512, MAX_FDS = 2048 };
/* The descriptors that the server inherits. */
enum { WORLD_FD = 900, PARKED_FD, LISTENER_FD, LIBRARY_FD };
/* Above the kernel's limit of 2^22, so that a virtual pid never names a real process. */
enum { FIRST_PID = 5000000 };
#define NEVER INT64_MAX
#define NS_PER_SECOND 1000000000LL

/* For the structures that ../layouts.ts repeats. */
#define ASSERT_OFFSET(type, member, offset) _Static_assert(offsetof(type, member) == offset, "update layouts.ts")
#define ASSERT_SIZE(type, size) _Static_assert(sizeof(type) == size, "update layouts.ts")

/* A process or a thread. */
typedef struct {
  enum { UNUSED, ALIVE, ZOMBIE } state;
  pid_t real_pid, real_tid, pid, parent_pid;
  bool is_thread;
  int has_turn; /* a futex */
  bool is_due; /* something has happened that may end its wait */
  int64_t deadline_ns, alarm_ns;
  const void *awaited; /* a semaphore or a condition variable */
  bool listens, holds[MAX_CONNECTIONS];
} Task;

/* What the simulation sets at each step. */
typedef struct {
  int64_t monotonic_ns, wall_ns;
  int64_t simulation_ns; /* unaffected by clock faults and restarts */
  int64_t sync_ns, is_disk_full;
} Conditions;

typedef struct {
  Conditions now;
  int64_t ahead_ns; /* each reading of a clock takes time */
  uint64_t seed;
  pid_t group; /* the real pid of the first process, whose group all others stay in */
  int port, forks, syncs, failed_writes, task_count;
  char home[256]; /* the scratch directory */
  char program[PATH_MAX];
  char refusal[512]; /* completes "db1 ..." */
  Task tasks[MAX_TASKS];
} World;

#define EACH_TASK(task, world) for (Task *task = (world)->tasks; task < (world)->tasks + (world)->task_count; task++)

/* A new connection: a descriptor and its slot, sent over LISTENER_FD. */
typedef struct {
  int slot;
  struct iovec data;
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
} Handover;

static inline struct msghdr message_of(Handover *it) {
  it->data = (struct iovec){&it->slot, sizeof it->slot};
  return (struct msghdr){
      .msg_iov = &it->data, .msg_iovlen = 1, .msg_control = it->control, .msg_controllen = sizeof it->control};
}

/* SplitMix64. */
static inline uint64_t next_random(uint64_t *state) {
  uint64_t z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}
