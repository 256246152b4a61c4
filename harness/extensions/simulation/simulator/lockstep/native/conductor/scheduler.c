/* Starts and kills the server, and gives its tasks their turns. */
#include "conductor.h"
#include <grp.h>
#include <sys/personality.h>

/* A task that keeps its turn is inspected once a second. Waiting for a CPU never counts against it. */
enum { MAX_CPU_SECONDS = 30, MAX_BLOCKED_SECONDS = 3, MAX_START_SECONDS = 300 };

static int pidfds[MAX_TASKS];
static uint64_t choices;

static bool refuse(const char *why) {
  if (!*world->refusal) strcpy(world->refusal, why);
  return false;
}

static const char *read_proc(pid_t pid, pid_t tid, const char *name) {
  static char text[1 << 18];
  snprintf(text, sizeof text, "/proc/%d/task/%d/%s", pid, tid, name);
  FILE *file = fopen(text, "re");
  text[file ? fread(text, 1, sizeof text - 1, file) : 0] = 0;
  if (file) fclose(file);
  return text;
}

typedef enum { PARKED, ENDED, STILL_RUNNING } Progress;

static Progress await_progress(int pidfd) {
  struct pollfd fds[] = {{PARKED_FD, POLLIN, 0}, {pidfd, POLLIN, 0}};
  if (poll(fds, 2, 1000) <= 0) return STILL_RUNNING;
  return read(PARKED_FD, &(uint64_t){0}, sizeof(uint64_t)) > 0 ? PARKED : ENDED;
}

/* Returns false if the task has ended or was refused. */
static bool await_park(const Task *task, int pidfd) {
  long first_ticks = -1;
  for (int blocked_seconds = 0;;) {
    Progress progress = await_progress(pidfd);
    if (progress != STILL_RUNNING) return progress == PARKED;
    char state;
    long user, system;
    const char *fields = strrchr(read_proc(task->real_pid, task->real_tid, "stat"), ')') ?: "";
    if (sscanf(fields, ") %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld", &state, &user, &system) != 3)
      return refuse("ends a thread with pthread_exit");
    if (first_ticks < 0) first_ticks = user + system;
    blocked_seconds = state == 'S' ? blocked_seconds + 1 : 0;
    if (blocked_seconds == MAX_BLOCKED_SECONDS) return refuse("blocks in a call that is not simulated");
    if (user + system - first_ticks > MAX_CPU_SECONDS * sysconf(_SC_CLK_TCK))
      return refuse("computes for 30 s without waiting, during which no virtual time passes");
  }
}

static void run_task(Task *task) {
  int *pidfd = &pidfds[task - world->tasks];
  if (!*pidfd) *pidfd = CHECK(syscall(SYS_pidfd_open, task->real_pid, 0));
  task->is_due = false;
  __atomic_store_n(&task->has_turn, 1, __ATOMIC_SEQ_CST);
  syscall(SYS_futex, &task->has_turn, FUTEX_WAKE, 1);
  if (!await_park(task, *pidfd)) {
    /* The pidfd is ready just before SIGCHLD is queued. Any wait call takes the kernel lock that covers both. */
    waitid(P_ALL, 0, &(siginfo_t){0}, WEXITED | WNOHANG | WNOWAIT);
    EACH_TASK(other, world) {
      other->is_due |= other->pid == task->parent_pid;
      if (other->state == ALIVE && other->pid == task->pid) other->state = other->is_thread ? UNUSED : ZOMBIE;
    }
  }
  for (int at = 0; at < world->task_count; at++)
    if (pidfds[at] && world->tasks[at].state != ALIVE) pidfds[at] = close(pidfds[at]);
}

bool is_server_running(void) { return world->tasks[0].state == ALIVE && !*world->refusal; }

/* The seed chooses among the tasks that can run, such as two that have waited for one lock. */
bool run_due_tasks(void) {
  for (bool has_run = false;; has_run = true) {
    Task *due[MAX_TASKS];
    int count = 0;
    EACH_TASK(task, world)
      if (task->state == ALIVE && task->is_due) due[count++] = task;
    if (count == 0 || !is_server_running()) return has_run;
    run_task(due[count > 1 ? next_random(&choices) % count : 0]);
  }
}

void signal_task(Task *task, int number) {
  task->is_due = true;
  if (task->state == ALIVE) kill(task->real_pid, number);
}

static char *next_word(char *word) { return word + strlen(word) + 1; }

/* The words are the working directory, the environment, an empty word and the command. */
static _Noreturn void exec_server(char *word, const char *end, int log, pid_t conductor) {
  CHECK(setpgid(0, 0));
  world->group = getpid();
  move_fd(CHECK(open("/dev/null", O_RDONLY)), STDIN_FILENO);
  dup2(log, STDOUT_FILENO);
  dup2(log, STDERR_FILENO);
  CHECK(chdir(word));
  if (server_uid != getuid()) {
    CHECK(setgroups(0, NULL));
    CHECK(setgid(server_gid));
    CHECK(setuid(server_uid));
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != conductor) _exit(1);
  /* Lua can print addresses. */
  personality(ADDR_NO_RANDOMIZE);
  clearenv();
  while (*(word = next_word(word))) putenv(word);
  /* The server's user may have no access to the cache directory. */
  char preload[64];
  snprintf(preload, sizeof preload, "LD_PRELOAD=/proc/self/fd/%d", LIBRARY_FD);
  putenv(preload);
  char **arguments = calloc(end - word, sizeof *arguments);
  for (int count = 0; (word = next_word(word)) < end; count++) arguments[count] = word;
  execvp(arguments[0], arguments);
  perror(arguments[0]);
  _exit(127);
}

/* The first word is the seed. Returns when the server listens, or has ended. */
void start_server(char *words, size_t size, int log) {
  world->seed = choices = strtoull(words, NULL, 10);
  world->ahead_ns = world->forks = 0;
  reset_connections();
  pid_t conductor = getpid(), pid = CHECK(fork());
  if (pid == 0) exec_server(next_word(words), words + size, log, conductor);
  close(LISTENER_FD);
  pidfds[0] = CHECK(syscall(SYS_pidfd_open, pid, 0));
  for (int seconds = 1, without_library = 0; !*world->refusal && await_progress(pidfds[0]) == STILL_RUNNING;
       seconds++) {
    const char *maps = read_proc(pid, pid, "maps");
    without_library = *maps && !strstr(maps, "/preload.so") ? without_library + 1 : 0;
    if (without_library == MAX_BLOCKED_SECONDS) refuse("runs a program that ignores LD_PRELOAD, such as a static one");
    if (seconds == MAX_START_SECONDS) refuse("does not listen on its {{clientPort}}");
  }
}

int kill_server(void) {
  int status = 0;
  /* A child that has not been reaped keeps its pid, so the group cannot be that of a stranger. */
  if (world->group > 0 && waitid(P_PID, world->group, &(siginfo_t){0}, WEXITED | WNOHANG | WNOWAIT) == 0) {
    kill(-world->group, SIGKILL);
    waitpid(world->group, &status, 0);
  }
  while (wait(NULL) > 0) continue;
  while (read(PARKED_FD, &(uint64_t){0}, sizeof(uint64_t)) > 0) continue;
  for (int at = 0; at < MAX_TASKS; at++)
    if (pidfds[at]) pidfds[at] = close(pidfds[at]);
  memset(world->tasks, 0, sizeof world->tasks);
  world->group = world->task_count = 0;
  return status;
}
