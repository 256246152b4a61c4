/* In each step, the server runs until all its tasks wait. The replies have its output and its next deadline. */
#include "conductor.h"

static int log_file;

void reply(Reply header, const void *bytes) {
  fwrite(&header, sizeof header, 1, stdout);
  if (bytes) fwrite(bytes, 1, header.size, stdout);
}

static void advance_to(Conditions now) {
  int64_t ahead_ns = world->now.monotonic_ns + world->ahead_ns - now.monotonic_ns;
  world->ahead_ns = ahead_ns > 0 ? ahead_ns : 0;
  world->now = now;
  world->syncs = 0;
  world->failed_writes = 0;
  EACH_TASK(task, world) {
    task->is_due |= task->deadline_ns <= now.monotonic_ns;
    if (task->alarm_ns > now.monotonic_ns) continue;
    task->alarm_ns = NEVER;
    signal_task(task, SIGALRM);
  }
}

static void forward_log(void) {
  static char text[1 << 16];
  off_t at = 0;
  for (ssize_t size; (size = pread(log_file, text, sizeof text, at)) > 0; at += size)
    reply((Reply){.kind = LOG, .size = size}, text);
  if (at > 0) CHECK(ftruncate(log_file, 0));
}

/* IDLE has the number of syncs that have begun, and after START the path of the server's program. */
static void end_step(Kind request) {
  if (request != KILL && is_server_running()) {
    int64_t next_ns = NEVER;
    EACH_TASK(task, world) {
      if (task->state == ALIVE && task->deadline_ns < next_ns) next_ns = task->deadline_ns;
      if (task->state == ALIVE && task->alarm_ns < next_ns) next_ns = task->alarm_ns;
    }
    size_t size = request == START ? strlen(world->program) : 0;
    reply((Reply){IDLE, world->syncs, size, next_ns == NEVER ? -1 : next_ns}, world->program);
    return;
  }
  int status = kill_server();
  reply((Reply){*world->refusal ? REFUSED : EXITED, status, strlen(world->refusal), -1}, world->refusal);
  *world->refusal = 0;
}

void serve(void) {
  log_file = CHECK(memfd_create("log", MFD_CLOEXEC));
  CHECK(fcntl(log_file, F_SETFL, O_APPEND));
  for (Request request; fread(&request, sizeof request, 1, stdin);) {
    char *bytes = malloc(request.size + 1);
    if (!bytes || fread(bytes, 1, request.size, stdin) != (size_t)request.size) _exit(1);
    advance_to(request.now);
    if (request.kind == START) {
      world->port = request.number;
      start_server(bytes, request.size, log_file);
    } else if (request.kind != KILL) {
      if (request.kind == SIGNAL) signal_task(world->tasks, request.number);
      if (request.kind >= OPEN) apply_to_connection(&request, bytes);
      feed_connections();
      run_due_tasks();
      do {
        drain_connections();
        feed_connections();
      } while (run_due_tasks());
    }
    free(bytes);
    forward_log();
    if (world->failed_writes > 0) reply((Reply){.kind = NO_SPACE, .number = world->failed_writes}, NULL);
    end_step(request.kind);
    fflush(stdout);
  }
}
