// The calls that wait for a duration, and where they keep it.
#include "tracer.h"
#include <sys/socket.h>

static const struct wait waits[] = {
    {SYS_nanosleep, TIMESPEC, .operand = 0},
    {SYS_clock_nanosleep, TIMESPEC, .operand = 2},
    {SYS_futex, TIMESPEC, .operand = 3, .timeout_result = -ETIMEDOUT},
    {SYS_poll, MILLISECONDS, .operand = 2},
    {SYS_ppoll, TIMESPEC, .operand = 2, .counts_down = true},
    {SYS_select, TIMEVAL, .operand = 4, .counts_down = true},
    {SYS_pselect6, TIMESPEC, .operand = 4, .counts_down = true},
    {SYS_io_pgetevents, TIMESPEC, .operand = 4},
#define NOT_RESTARTED(call, kind, argument, result) \
  { call, kind, .operand = argument, .is_never_restarted = true, .timeout_result = result }
    NOT_RESTARTED(SYS_epoll_wait, MILLISECONDS, 3, 0),
    NOT_RESTARTED(SYS_epoll_pwait, MILLISECONDS, 3, 0),
    NOT_RESTARTED(SYS_epoll_pwait2, TIMESPEC, 3, 0),
    NOT_RESTARTED(SYS_io_getevents, TIMESPEC, 4, 0),
    NOT_RESTARTED(SYS_io_uring_enter, RING_ARGUMENT, 4, -ETIME),
    NOT_RESTARTED(SYS_rt_sigtimedwait, TIMESPEC, 2, -EAGAIN),
    NOT_RESTARTED(SYS_semop, NO_TIMEOUT, 0, 0),
    NOT_RESTARTED(SYS_semtimedop, TIMESPEC, 3, -EAGAIN),
    NOT_RESTARTED(SYS_accept, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_accept4, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_read, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_readv, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_preadv2, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_recvfrom, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_recvmsg, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_recvmmsg, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_splice, RECEIVE_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_splice, SEND_OPTION, 2, -EAGAIN),
    NOT_RESTARTED(SYS_connect, SEND_OPTION, 0, -EINPROGRESS),
    NOT_RESTARTED(SYS_write, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_writev, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_pwritev2, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_sendto, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_sendmsg, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_sendmmsg, SEND_OPTION, 0, -EAGAIN),
    NOT_RESTARTED(SYS_sendfile, SEND_OPTION, 0, -EAGAIN),
};

bool is_never_restarted(long call) {
  for (const struct wait *wait = waits; wait < waits + sizeof waits / sizeof *waits; wait++)
    if (wait->call == call) return wait->is_never_restarted;
  return false;
}

const struct wait *wait_of(pid_t id, struct registers *r) {
  for (const struct wait *wait = waits; wait < waits + sizeof waits / sizeof *waits; wait++) {
    if (wait->call != r->call) continue;
    bool needs_socket = wait->kind == RECEIVE_OPTION || wait->kind == SEND_OPTION;
    if (!needs_socket || S_ISSOCK(mode_of(id, r->arguments[wait->operand]))) return wait;
  }
  return NULL;
}

static long unit_ns(enum duration_kind kind) { return kind == TIMEVAL ? 1000 : 1; }

long decode_duration(const long time[2], enum duration_kind kind) {
  bool is_valid = time[0] >= 0 && time[1] >= 0 && time[1] < NS / unit_ns(kind);
  return is_valid && time[0] < MAX_SECONDS ? time[0] * NS + time[1] * unit_ns(kind) : ENDLESS;
}

void encode_duration(long time[2], enum duration_kind kind, long duration_ns) {
  long units = (duration_ns + unit_ns(kind) - 1) / unit_ns(kind), per_second = NS / unit_ns(kind);
  time[0] = units / per_second;
  time[1] = units % per_second;
}

static long duration_at(pid_t id, long address, enum duration_kind kind) {
  long time[2];
  if (!address) return ENDLESS;
  return read_memory(id, address, time, sizeof time) ? decode_duration(time, kind) : UNKNOWN;
}

// pidfd_getfd needs Linux 5.6.
bool read_socket_option(pid_t id, int descriptor, int option, void *value, unsigned size) {
  int process = syscall(SYS_pidfd_open, (pid_t)status_field(id, "\nTgid:", 10), 0);
  if (process < 0) return false;
  int socket = syscall(SYS_pidfd_getfd, process, descriptor, 0);
  bool is_read = socket >= 0 && !getsockopt(socket, SOL_SOCKET, option, value, &size);
  if (socket >= 0) close(socket);
  close(process);
  return is_read;
}

static long socket_timeout_ns(pid_t id, int descriptor, int option) {
  long time[2];
  if (!read_socket_option(id, descriptor, option, time, sizeof time)) return UNKNOWN;
  return decode_duration(time, TIMEVAL) ?: ENDLESS;
}

// See `struct io_uring_getevents_arg`. The flags from 32 on select other formats.
static long ring_timeout_ns(pid_t id, unsigned flags, long address) {
  enum { IORING_ENTER_EXT_ARG = 8, OTHER_FORMATS = 32 | 64 };
  long fields[3];
  if (!(flags & IORING_ENTER_EXT_ARG)) return ENDLESS;
  if (flags & OTHER_FORMATS || !read_memory(id, address, fields, sizeof fields)) return UNKNOWN;
  return duration_at(id, fields[2], TIMESPEC);
}

long timeout_ns(pid_t id, const struct wait *wait, struct registers *r) {
  long value = r->arguments[wait->operand];
  switch (wait->kind) {
  case NO_TIMEOUT: return ENDLESS;
  case MILLISECONDS: return (int)value < 0 ? ENDLESS : (int)value * (long)MILLION;
  case RECEIVE_OPTION: return socket_timeout_ns(id, value, SO_RCVTIMEO);
  case SEND_OPTION: return socket_timeout_ns(id, value, SO_SNDTIMEO);
  case RING_ARGUMENT: return ring_timeout_ns(id, r->arguments[3], value);
  default: return duration_at(id, value, wait->kind);
  }
}
