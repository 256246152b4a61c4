// Makes getpeername return the port that a program dialed, although the harness has connected it to a proxy.
#include "tracer.h"

#include <netinet/in.h>

// The common start of sockaddr_in and sockaddr_in6.
struct address_start {
  sa_family_t family;
  in_port_t port;
};

// By the port of the proxy, in network byte order. 0 for any other port.
static in_port_t dialed_ports[1 << 16];

void set_dialed_port(long proxy_port, long dialed_port) { dialed_ports[htons(proxy_port)] = htons(dialed_port); }

static long complete_peer_name(struct thread *thread, long result) {
  struct address_start peer;
  long address = thread->saved.arguments[1];
  if (result != 0 || !read_memory(thread->id, address, &peer, sizeof peer)) return result;
  if ((peer.family == AF_INET || peer.family == AF_INET6) && dialed_ports[peer.port]) {
    peer.port = dialed_ports[peer.port];
    write_memory(thread->id, address, &peer, sizeof peer);
  }
  return result;
}

void translate_peer_name(struct thread *thread) {
  socklen_t room;
  bool gets_port =
      read_memory(thread->id, thread->saved.arguments[2], &room, sizeof room) && room >= sizeof(struct address_start);
  if (gets_port) thread->complete = complete_peer_name;
  resume(thread, gets_port ? IN_CALL : RUNNING, 0);
}
