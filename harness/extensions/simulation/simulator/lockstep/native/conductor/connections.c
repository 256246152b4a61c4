/* Moves bytes between the simulation and the server's sockets. A write to a Unix socket arrives before it returns. */
#include "conductor.h"

/* Below Linux's default limit, so that every host has the same size. */
static const int buffer_size = 200000;
/* Less output than this cannot have filled the socket's buffer. */
enum { MIN_BLOCKING_OUTPUT = 256 };

typedef struct {
  int fd;
  bool is_ending;
  char *unsent;
  size_t size;
} Connection;

static Connection connections[MAX_CONNECTIONS];
static int slot_count, dialer, epoll;

static void wake_holders(int slot) {
  EACH_TASK(task, world) task->is_due |= task->holds[slot];
}

static void close_connection(Connection *it) {
  if (it->fd) close(it->fd);
  free(it->unsent);
  *it = (Connection){0};
}

static void open_pair(int ends[2]) {
  CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends));
  for (int i = 0; i < 2; i++) setsockopt(ends[i], SOL_SOCKET, SO_SNDBUF, &buffer_size, sizeof buffer_size);
}

void reset_connections(void) {
  while (slot_count > 0) close_connection(&connections[--slot_count]);
  if (dialer) close(dialer);
  else epoll = CHECK(epoll_create1(EPOLL_CLOEXEC));
  int ends[2];
  open_pair(ends);
  dialer = ends[0];
  move_fd(ends[1], LISTENER_FD);
}

/* If the server no longer listens, the connection just ends. */
static void open_connection(int slot) {
  int ends[2];
  open_pair(ends);
  Handover handover = {.slot = slot};
  struct msghdr message = message_of(&handover);
  struct cmsghdr *rights = CMSG_FIRSTHDR(&message);
  *rights = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  memcpy(CMSG_DATA(rights), &ends[1], sizeof(int));
  sendmsg(dialer, &message, MSG_NOSIGNAL);
  close(ends[1]);
  connections[slot].fd = ends[0];
  if (slot >= slot_count) slot_count = slot + 1;
  CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &(struct epoll_event){EPOLLIN, {.u32 = slot}}));
  EACH_TASK(task, world) task->is_due |= task->listens;
}

void apply_to_connection(const Request *request, const char *bytes) {
  Connection *it = &connections[request->number];
  if (request->kind == OPEN) open_connection(request->number);
  else if (request->kind == CLOSE) it->is_ending = true;
  else {
    if (!(it->unsent = realloc(it->unsent, it->size + request->size))) _exit(1);
    memcpy(it->unsent + it->size, bytes, request->size);
    it->size += request->size;
  }
}

void feed_connections(void) {
  for (int slot = 0; slot < slot_count; slot++) {
    Connection *it = &connections[slot];
    ssize_t sent = it->size ? send(it->fd, it->unsent, it->size, MSG_NOSIGNAL) : 0;
    if (sent > 0) {
      it->size -= sent;
      memmove(it->unsent, it->unsent + sent, it->size);
      wake_holders(slot);
    }
    if (it->is_ending && it->size == 0) {
      shutdown(it->fd, SHUT_WR);
      it->is_ending = false;
      wake_holders(slot);
    }
  }
}

/* In the order of the slots, and not of the kernel's list. */
void drain_connections(void) {
  static char bytes[1 << 20];
  struct epoll_event events[MAX_CONNECTIONS];
  bool is_ready[MAX_CONNECTIONS] = {0};
  for (int at = epoll_wait(epoll, events, MAX_CONNECTIONS, 0); at-- > 0;) is_ready[events[at].data.u32] = true;
  for (int slot = 0; slot < slot_count; slot++) {
    if (!is_ready[slot]) continue;
    ssize_t size;
    while ((size = read(connections[slot].fd, bytes, sizeof bytes)) > 0) {
      reply((Reply){.kind = DATA, .number = slot, .size = size}, bytes);
      if (size >= MIN_BLOCKING_OUTPUT) wake_holders(slot);
    }
    if (size < 0 && errno == EAGAIN) continue;
    close_connection(&connections[slot]);
    reply((Reply){.kind = CLOSE, .number = slot}, NULL);
  }
}
