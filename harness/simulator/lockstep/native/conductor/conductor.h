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

typedef struct {
  int32_t kind, number;
  int64_t size, deadline_ns;
} Reply;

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
