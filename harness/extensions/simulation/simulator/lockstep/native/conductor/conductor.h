/* Runs one server in lockstep with a simulation. conductor.ts is the other end of the protocol. */
#pragma once
#include "../world.h"

/* Requests come first. OPEN, DATA and CLOSE concern a connection. A step's replies end with one of the last three. */
typedef enum { START, KILL, SIGNAL, TICK, OPEN, DATA, CLOSE, LOG, NO_SPACE, IDLE, EXITED, REFUSED } Kind;

/* Each is followed by `size` bytes. */
typedef struct {
  int32_t kind, number;
  int64_t size;
  Conditions now;
} Request;

ASSERT_OFFSET(Request, kind, 0);
ASSERT_OFFSET(Request, number, 4);
ASSERT_OFFSET(Request, size, 8);
ASSERT_OFFSET(Request, now.monotonic_ns, 16);
ASSERT_OFFSET(Request, now.wall_ns, 24);
ASSERT_OFFSET(Request, now.simulation_ns, 32);
ASSERT_OFFSET(Request, now.sync_ns, 40);
ASSERT_OFFSET(Request, now.is_disk_full, 48);
ASSERT_SIZE(Request, 56);

typedef struct {
  int32_t kind, number;
  int64_t size, deadline_ns;
} Reply;

ASSERT_OFFSET(Reply, kind, 0);
ASSERT_OFFSET(Reply, number, 4);
ASSERT_OFFSET(Reply, size, 8);
ASSERT_OFFSET(Reply, deadline_ns, 16);
ASSERT_SIZE(Reply, 24);

extern World *world;
extern uid_t server_uid;
extern gid_t server_gid;

/* Exits with the reason if a call has failed, and otherwise returns its result. */
#define CHECK(call) checked((call), #call)
long checked(long result, const char *call);
void move_fd(int from, int to);
void reply(Reply header, const void *bytes);
void serve(void);

void start_server(char *words, size_t size, int log);
/* Returns the wait status of its first process. */
int kill_server(void);
bool is_server_running(void);
void signal_task(Task *task, int number);
/* Returns whether any task was due. */
bool run_due_tasks(void);

/* Closes all connections, and opens LISTENER_FD for the next server. */
void reset_connections(void);
void apply_to_connection(const Request *request, const char *bytes);
void feed_connections(void);
void drain_connections(void);
