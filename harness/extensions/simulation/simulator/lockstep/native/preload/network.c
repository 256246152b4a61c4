/* The server opens no real port. Its connections are Unix sockets from the conductor, which look like TCP. */
#include "preload.h"
#include <netinet/in.h>

enum { FIRST_CLIENT_PORT = 40000 };

static int listener = -1;
static struct {
  bool is_open;
  short slot;
} connections[MAX_FDS];

bool is_connection(int fd) { return fd >= 0 && fd < MAX_FDS && connections[fd].is_open; }

static int report_address(struct sockaddr *out, socklen_t *size, int port) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  if (!out) return 0;
  memcpy(out, &address, *size < sizeof address ? *size : sizeof address);
  *size = sizeof address;
  return 0;
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  if (syscall(SYS_getpid) != world()->group) refuse("starts its server in the background, and not with exec");
  if (address.__sockaddr__->sa_family == AF_UNIX) {
    const char *path = (const char *)address.__sockaddr__ + sizeof(sa_family_t);
    if (strncmp(path, world()->home, strlen(world()->home))) refuse("listens on %s, outside its {{directory}}", path);
    return REAL(bind)(fd, address, size);
  }
  int port = ntohs(address.__sockaddr_in__->sin_port);
  if (port && port != world()->port) refuse("listens on port %d, which is not its {{clientPort}}", port);
  if (!port || listener >= 0) return fail(EADDRNOTAVAIL);
  listener = dup2(LISTENER_FD, fd);
  return close(LISTENER_FD);
}

int listen(int fd, int backlog) {
  if (fd != listener) return REAL(listen)(fd, backlog);
  if (!me) begin_lockstep();
  return 0;
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  if (address.__sockaddr__->sa_family != AF_UNIX) refuse("connects to another server, as a replica does");
  return fail(ENOENT);
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  if (fd != listener) return REAL(accept4)(fd, address, size, flags);
  Handover handover;
  struct msghdr message = message_of(&handover);
  if (recvmsg(fd, &message, MSG_DONTWAIT) <= 0) return fail(EAGAIN);
  if (message.msg_flags & MSG_CTRUNC) return fail(EMFILE);
  int accepted;
  memcpy(&accepted, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof accepted);
  fcntl(accepted, F_SETFL, flags & SOCK_NONBLOCK);
  connections[accepted].slot = handover.slot;
  connections[accepted].is_open = me->holds[handover.slot] = true;
  getpeername(accepted, address, size);
  return accepted;
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *size) { return accept4(fd, address, size, 0); }

int getsockname(int fd, __SOCKADDR_ARG out, socklen_t *size) {
  return is_connection(fd) ? report_address(out.__sockaddr__, size, world()->port) : REAL(getsockname)(fd, out, size);
}

int getpeername(int fd, __SOCKADDR_ARG out, socklen_t *size) {
  if (!is_connection(fd)) return REAL(getpeername)(fd, out, size);
  return report_address(out.__sockaddr__, size, FIRST_CLIENT_PORT + connections[fd].slot);
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t size) {
  return level == IPPROTO_TCP ? 0 : REAL(setsockopt)(fd, level, name, value, size);
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *size) {
  if (level != IPPROTO_TCP) return REAL(getsockopt)(fd, level, name, value, size);
  memset(value, 0, *size);
  return 0;
}

/* The conductor wakes only the task that has accepted a connection, and its forks. */
int epoll_ctl(int epoll, int operation, int fd, struct epoll_event *event) {
  if (me && me->is_thread && is_connection(fd)) refuse("serves connections in threads (io-threads)");
  return REAL(epoll_ctl)(epoll, operation, fd, event);
}

int close(int fd) {
  if (fd == listener) listener = -1;
  if (me && is_connection(fd)) connections[fd].is_open = me->holds[connections[fd].slot] = false;
  return syscall(SYS_close, fd);
}
