/* The library that is preloaded into an unchanged server. From the server's first listen() on, its processes and
 * threads run one at a time, and each wait returns control to the conductor. The library knows no database protocol. */
#pragma once
#include "../world.h"
#include <dlfcn.h>
#include <stdarg.h>

/* The function that ours replaces. */
#define REAL(name)                        \
  ({                                      \
    static __typeof__(name) *it;          \
    it ?: (it = dlsym(RTLD_NEXT, #name)); \
  })

/* Repeats a call that does not block until it returns anything but 0. A negative timeout never expires. */
#define WAIT_FOR(attempt, timeout_ns)                                   \
  ({                                                                    \
    int64_t end_ns = begin_wait(timeout_ns);                            \
    int result;                                                         \
    while (!(result = (attempt)) && world()->now.monotonic_ns < end_ns) \
      if (park(end_ns)) {                                               \
        errno = EINTR;                                                  \
        result = -1;                                                    \
        break;                                                          \
      }                                                                 \
    result;                                                             \
  })

#pragma GCC visibility push(hidden)
/* Null before listen(): a start script and its tools get the virtual clock and randomness, but are not scheduled. */
extern __thread Task *me __attribute__((tls_model("initial-exec")));

World *world(void);
_Noreturn void refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));
int fail(int error);
sigset_t block_signals(void);
void await_turn(void);
void end_turn(void);
int64_t begin_wait(int64_t timeout_ns);
/* Waits until the task is due. Returns whether a signal has interrupted the wait. */
bool park(int64_t deadline_ns);
void begin_lockstep(void);
void fill_randomly(void *out, size_t size);
bool is_connection(int fd);
void mark_durable(int fd);
void write_power_marker(void);
#pragma GCC visibility pop
