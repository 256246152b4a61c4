// `tracer serve DIRECTORY NEW_FILE` reads commands from standard input and writes events to standard output.
#include "tracer.h"
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

struct thread threads[MAX_THREADS];
int thread_count;
struct rule rules[MAX_CALLS];
const char *directory;
pid_t program_id;

enum { FLUSH_MS = 20, STOPS_PER_POLL = 64 };
static bool is_ending;
static long unflushed_since_ns;

// Events that no thread waits for are sent in batches, so that they rarely wake the harness.
void emit(struct event event, const char *path, const void *data) {
  event.path_bytes = strlen(path);
  fwrite(&event, sizeof event, 1, stdout);
  fputs(path, stdout);
  if (event.data_bytes > 0) fwrite(data, event.data_bytes, 1, stdout);
  bool is_call = event.type == ENTER || event.type == EXIT;
  bool only_reads = event.type == USE && !(event.flags & CHANGES);
  bool may_wait = event.type == OUTSIDE || only_reads || (is_call && rules[event.call].action != CHANGE);
  if (!may_wait) fflush(stdout);
  else if (!unflushed_since_ns) unflushed_since_ns = real_ns(CLOCK_MONOTONIC);
}

// The kernel then kills all traced processes.
void fail(const char *what) {
  char message[256];
  snprintf(message, sizeof message, "%s: %s", what, strerror(errno));
  emit((struct event){.type = PROBLEM}, message, NULL);
  remove_shared();
  _exit(1);
}

void resume(struct thread *thread, enum state state, int signal) {
  thread->state = state;
  bool is_followed = state != RUNNING || thread->wait.expires_ns || thread->wait.is_transfer || thread->is_rewound ||
                     thread->is_opening;
  ptrace(is_followed ? PTRACE_SYSCALL : PTRACE_CONT, thread->id, 0, signal);
}

struct thread *find_thread(pid_t id) {
  for (int at = 0; at < thread_count; at++)
    if (threads[at].id == id) return &threads[at];
  return NULL;
}

static struct thread *add_thread(pid_t id) {
  struct thread *unused = find_thread(0);
  errno = EAGAIN;
  if (!unused && thread_count == MAX_THREADS) fail("too many threads");
  if (!unused) unused = &threads[thread_count++];
  unused->id = id;
  return unused;
}

static void set_paused(struct thread *thread, bool is_paused) {
  if (thread->is_paused != is_paused) emit(event_of(thread, is_paused ? PAUSED : RESUMED), "", NULL);
  thread->is_paused = is_paused;
}

static void remove_thread(struct thread *thread) {
  if (!thread) return;
  set_paused(thread, false);
  *thread = (struct thread){0};
  unlock(thread);
}

static void on_call_boundary(struct thread *thread) {
  if (thread->is_opening) on_opened(thread);
  if (thread->wait.expires_ns) follow_wait(thread);
  else if (thread->wait.is_transfer) follow_transfer(thread);
  if (thread->state == RUNNING) resume(thread, RUNNING, 0);
  else if (thread->state == IN_CALL) on_exit_of_call(thread);
  else continue_mapping(thread);
}

static bool has_matched_rule(pid_t id) {
  unsigned long data = 0;
  if (forgets_interrupted_calls) ptrace(PTRACE_GETEVENTMSG, id, 0, &data);
  return data != ONLY_NOTED;
}

static void on_stop(pid_t id, int status) {
  struct thread *thread = find_thread(id) ?: add_thread(id);
  int event = status >> 16, signal = WSTOPSIG(status);
  on_trap(thread, event, signal);
  set_paused(thread, event == PTRACE_EVENT_STOP && signal != SIGTRAP);
  if (is_ending) kill(id, SIGKILL);
  else if (thread->is_paused) {
    on_pause(thread);
    ptrace(PTRACE_LISTEN, id, 0, 0);
  } else if (event == PTRACE_EVENT_SECCOMP && thread->state < MAPPING_CODE && has_matched_rule(id)) on_entry(thread);
  else if (event == PTRACE_EVENT_EXEC) {
    // The thread that called execve has taken over the id of the main thread.
    unsigned long former = id;
    ptrace(PTRACE_GETEVENTMSG, id, 0, &former);
    remove_thread(thread);
    remove_thread(find_thread(former));
    on_exec(add_thread(id));
  } else if (signal == (SIGTRAP | 0x80)) on_call_boundary(thread);
  else {
    if (!event && signal == SIGABRT) note_abort(id);
    if (!event || event == PTRACE_EVENT_STOP) on_interruption(thread, event ? 0 : signal);
    resume(thread, thread->state, event ? 0 : signal);
  }
}

// Accepts one launcher, which must have the same parent as this process.
static void attach(pid_t id) {
  char path[64];
  pid_t parent = 0;
  snprintf(path, sizeof path, "/proc/%d/stat", id);
  FILE *file = fopen(path, "r");
  if (!file) return;
  bool is_sibling = fscanf(file, "%*d (tracer) %*c %d", &parent) == 1 && parent == getppid();
  fclose(file);
  if (program_id || !is_sibling) return;
  long options = PTRACE_O_EXITKILL | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC |
                 PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  note_log(id);
  bool is_attached = ptrace(PTRACE_SEIZE, id, 0, options) == 0;
  kill(id, is_attached ? SIGUSR1 : SIGKILL);
  if (!is_attached) fail("ptrace");
  program_id = id;
  add_thread(id);
}

static void read_command(void) {
  struct command command;
  for (size_t done = 0; done < sizeof command && !is_ending;) {
    ssize_t count = read(STDIN_FILENO, (char *)&command + done, sizeof command - done);
    is_ending = count <= 0;
    done += count;
  }
  if (is_ending) {
    for (int at = 0; at < thread_count; at++)
      if (threads[at].id) kill(threads[at].id, SIGKILL);
  } else if (command.type == SET_RULE) memcpy(&rules[command.target], command.values, sizeof(struct rule));
  else if (command.type == SET_CLOCK) set_clocks(command.values[0], command.values[1], command.values[2]);
  else if (command.type == SET_SPEED) set_speed(command.values[0], command.values[1]);
  else if (command.type == WATCH_USES) watch_uses(command.values[0]);
  else if (command.type == REPORT_ALL_FILES) reports_all_files = true;
  else if (command.type == GET_CLOCK) {
    // The reply follows all earlier events.
    read_watches();
    emit_clocks();
  } else if (command.type == SET_SLOWEST_DRIFT) slowest_drift_ppm = command.values[0];
  else if (command.type == SET_BOOT_ID) set_boot_id(command.values);
  else if (command.type == SET_DIALED_PORT) set_dialed_port(command.target, command.values[0]);
  else if (find_thread(command.target)) on_reply(find_thread(command.target), &command);
}

static pid_t next_change(int *status) {
  siginfo_t next = {0};
  if (waitid(P_ALL, 0, &next, WEXITED | WNOWAIT | WNOHANG | __WALL)) return -1;
  if (!next.si_pid) return 0;
  if (next.si_code == CLD_KILLED || next.si_code == CLD_DUMPED) report_crash(next.si_pid, next.si_status);
  if (next.si_code != CLD_TRAPPED && !is_ending) prepare_parent(next.si_pid);
  // A thread that was killed meanwhile, or has changed its id in execve, is reported again.
  return waitpid(next.si_pid, status, __WALL | WNOHANG) > 0 ? next.si_pid : 0;
}

// Returns like waitpid: 0 if no stop is left, and -1 if no process is.
static pid_t handle_stops(void) {
  pid_t id = 0;
  int status;
  for (int count = 0; count < STOPS_PER_POLL && (id = next_change(&status)) > 0; count++) {
    if (WIFSTOPPED(status)) on_stop(id, status);
    else remove_thread(find_thread(id));
  }
  return id;
}

// Returns the time until it must be called again.
static long flush_events(void) {
  if (!unflushed_since_ns) return ENDLESS;
  long left_ns = unflushed_since_ns + FLUSH_MS * MILLION - real_ns(CLOCK_MONOTONIC);
  if (left_ns > 0) return left_ns;
  fflush(stdout);
  unflushed_since_ns = 0;
  return ENDLESS;
}

static void serve(void) {
  static char output[1 << 16];
  setvbuf(stdout, output, _IOFBF, sizeof output);
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  sigaddset(&signals, SIGUSR1);
  sigprocmask(SIG_BLOCK, &signals, NULL);
  struct pollfd inputs[] = {{signalfd(-1, &signals, 0), POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}, {-1, POLLIN, 0}};
  for (;;) {
    pid_t last = handle_stops();
    if (last < 0 && (program_id || is_ending)) return;
    long lock_ns = watch_lock(), waits_ns = expire_waits(), held_ns = release_held_waits(), flush_ns = flush_events();
    long idle_ns = last > 0 ? 0 : MIN(MIN(lock_ns, waits_ns), MIN(held_ns, flush_ns));
    struct timespec idle = {idle_ns / NS, idle_ns % NS};
    inputs[2].fd = watch_queue;
    if (ppoll(inputs, is_ending ? 1 : 3, idle_ns == ENDLESS ? NULL : &idle, NULL) <= 0) continue;
    if (inputs[2].revents) read_watches();
    if (!is_ending && inputs[1].revents) read_command();
    struct signalfd_siginfo signal;
    if (inputs[0].revents && read(inputs[0].fd, &signal, sizeof signal) > 0 && signal.ssi_signo == SIGUSR1)
      attach(signal.ssi_pid);
  }
}

int main(int count, char **arguments) {
  if (count > 6 && !strcmp(arguments[1], "launch")) return launch(arguments + 2);
  if (count == 2 && !strcmp(arguments[1], "attributes")) return set_attributes();
  if (count > 1 && !strcmp(arguments[1], "descriptions")) return print_descriptions(count - 2, arguments + 2);
  if (count > 1 && !strcmp(arguments[1], "sync-flags")) return print_sync_flags(count - 2, arguments + 2);
  if (count == 2 && !strcmp(arguments[1], "xattrs")) return restore_xattrs();
  if (count != 4 || strcmp(arguments[1], "serve")) return 64;
  directory = arguments[2];
  // If the harness is killed, the end of the input leads to the clean-up.
  signal(SIGPIPE, SIG_IGN);
  create_shared(arguments[3]);
  serve();
  read_watches();
  remove_shared();
}
