// Intercepts the system calls of one process tree. The harness decides what happens to them: see ../protocol.ts.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

enum { MAX_THREADS = 16384, MAX_CALLS = 512, SLOT_BYTES = 32, CLOCKS = CLOCK_TAI + 1, NS = 1000000000 };
enum { SLOT_WORDS = SLOT_BYTES / sizeof(long), MILLION = 1000000, MAX_SECONDS = NS };

// From the kernel's linux/errno.h. A tracer sees them at the exit of an interrupted call.
enum { ERESTARTSYS = 512, ERESTARTNOHAND = 514, ERESTART_RESTARTBLOCK = 516 };

// Older headers lack these, and so do those of musl.
#ifndef RWF_APPEND
#define RWF_DSYNC 0x02
#define RWF_SYNC 0x04
#define RWF_APPEND 0x10
#endif
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#define SYS_pidfd_getfd 438
#endif
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_io_uring_enter
#define SYS_io_uring_enter 426
#endif
#ifndef SYS_io_pgetevents
#define SYS_io_pgetevents (SYS_statx + 1)
#endif
// Newer architectures lack these calls, so they get numbers that no call has.
#ifndef SYS_open
enum { SYS_open = -100, SYS_creat, SYS_poll, SYS_select, SYS_epoll_wait, SYS_alarm, SYS_time };
enum { SYS_stat = -200, SYS_lstat, SYS_utime, SYS_utimes, SYS_futimesat };
#endif

// Every traced process maps code, and after it the shared memory. The size is a multiple of every page size.
enum { CODE_BYTES = 1 << 16, STUBS_OFFSET = 64 };
#define CODE_MAGIC 0x6e696c746c756166L

struct code_header {
  long magic;
  long real_clock; // the address of the vDSO's clock_gettime
};

// The call of a stopped thread, in the same form on every architecture.
struct registers {
  long call; // -1 if there is none. Setting that skips a call at its entry, and prevents its restart later
  unsigned long arguments[6];
  long result; // -ENOSYS at the entry. Setting -ERESTARTNOHAND restarts an interrupted call, unless a handler runs
  long return_address;
  struct user_regs_struct native;
};

struct shared {
  long version; // a sequence lock: odd while the clocks change
  long drift_ppm;
  struct {
    long since_ns, shift_ns;
    long read_version; // the last version in which the program read this clock
  } clocks[CLOCKS];
  char slots[MAX_THREADS][SLOT_BYTES]; // replaced arguments, since the program's own memory must not change
};

enum action { PASS, WRITE, SYNC, CHANGE, DEADLINE, READ_CLOCK, SOCKET, DATAGRAM, TIMEOUT, TIMER, PEER_NAME, RESULT };

// Arguments are numbered from 0, and -1 means none.
struct rule {
  long action, is_gated;
  long file; // the argument with a descriptor; calls on files that is_reported rejects pass
  long operand; // WRITE: the argument with the position. DEADLINE, TIMER: the one with the time
  long is_array; // WRITE: the data is an array of iovec. DEADLINE, TIMER: the time follows an interval
};

enum event_type { GATE, ENTER, EXIT, OUTSIDE, PAUSED, RESUMED, CLOCK, PROBLEM, STALL, REAL_TIME, USE, CRASH };

// The flags of a USE event. Its position is the generation of the inode.
enum use { READS = 1, CHANGES = 2, MAPS = 4, OF_DIRECTORY = 8, MAKES = 16 };

// Followed by the path and the data.
struct event {
  long type, thread, call, arguments[6], result, elapsed_ns;
  long inode, size, flags, position, length;
  long path_bytes, data_bytes;
};

enum command_type {
  SET_RULE,
  PROCEED,
  IGNORE,
  RETURN,
  REPLACE,
  SET_CLOCK,
  GET_CLOCK,
  SET_ARGUMENT,
  SHORTEN,
  SET_SLOWEST_DRIFT,
  SET_BOOT_ID,
  SET_DIALED_PORT,
  SET_SPEED,
  WATCH_USES,
  REPORT_ALL_FILES
};

struct command {
  long type, target, values[5];
};

// ../protocol.ts has the same layouts.
#define ASSERT_OFFSET(type, member, offset) _Static_assert(offsetof(type, member) == offset, "update protocol.ts")
#define ASSERT_SIZE(type, size) _Static_assert(sizeof(type) == size, "update protocol.ts")

ASSERT_OFFSET(struct event, type, 0);
ASSERT_OFFSET(struct event, thread, 8);
ASSERT_OFFSET(struct event, call, 16);
ASSERT_OFFSET(struct event, arguments, 24);
ASSERT_OFFSET(struct event, result, 72);
ASSERT_OFFSET(struct event, elapsed_ns, 80);
ASSERT_OFFSET(struct event, inode, 88);
ASSERT_OFFSET(struct event, size, 96);
ASSERT_OFFSET(struct event, flags, 104);
ASSERT_OFFSET(struct event, position, 112);
ASSERT_OFFSET(struct event, length, 120);
ASSERT_OFFSET(struct event, path_bytes, 128);
ASSERT_OFFSET(struct event, data_bytes, 136);
ASSERT_SIZE(struct event, 144);

ASSERT_OFFSET(struct command, type, 0);
ASSERT_OFFSET(struct command, target, 8);
ASSERT_OFFSET(struct command, values, 16);
ASSERT_SIZE(struct command, 56);

ASSERT_OFFSET(struct rule, action, 0);
ASSERT_OFFSET(struct rule, is_gated, 8);
ASSERT_OFFSET(struct rule, file, 16);
ASSERT_OFFSET(struct rule, operand, 24);
ASSERT_OFFSET(struct rule, is_array, 32);
ASSERT_SIZE(struct rule, 40);

enum { VALUES_BYTES = sizeof(struct command) - offsetof(struct command, values) };
_Static_assert(sizeof(struct rule) <= VALUES_BYTES, "SET_RULE has the rule in its values");
_Static_assert(sizeof(long) + SLOT_BYTES <= VALUES_BYTES, "REPLACE has an index and a slot in its values");

enum state {
  RUNNING,
  AT_GATE,
  QUEUED,
  AT_ENTRY,
  IN_CALL,
  AT_EXIT,
  HELD, // at the exit of a wait, until its time has come
  // The calls that a new program makes for us, in order.
  MAPPING_CODE,
  OPENING_SHARED,
  MAPPING_SHARED,
  CLOSING_SHARED
};

// Durations that are not a number of nanoseconds. An invalid one counts as endless, and is left to the kernel.
#define ENDLESS LONG_MAX
#define UNKNOWN (-1L)

enum duration_kind { NO_TIMEOUT, MILLISECONDS, TIMESPEC, TIMEVAL, RECEIVE_OPTION, SEND_OPTION, RING_ARGUMENT };

struct wait {
  long call;
  enum duration_kind kind;
  long operand; // the argument with the timeout, or with the socket that has it as an option
  bool counts_down; // the call overwrites its timeout with the time that is left
  bool is_never_restarted; // it fails with EINTR even if no handler runs
  long timeout_result;
};

struct interrupted_wait {
  // A wait that durations.c has scaled.
  long due_ns; // on the node's monotonic clock
  bool keeps_due_time; // the next traced call is its restart
  // A wait that signals.c has restarted with its whole timeout, and must end.
  long expires_ns; // on the real monotonic clock
  long timeout_result;
  bool is_entered;
  // A call that transfers.c has restarted.
  bool is_transfer;
  struct registers short_return;
};

struct thread {
  pid_t id;
  enum state state;
  bool is_paused, has_changed_registers;
  bool is_aborted_by_other; // of a main thread: another process has sent SIGABRT
  bool is_opening; // the result of its current call gets a watch
  bool waits_at_exit; // of its current write
  long cut_length_address, cut_length; // the iov_len that a short write has changed, and its own value
  bool has_yielded_lock; // its call was interrupted, and the next traced one is the restart
  long entered_ns;
  long (*complete)(struct thread *thread, long result); // gives the result of a call that the harness does not see
  struct interrupted_wait wait;
  // Only where the kernel forgets a call before it stops for a signal.
  enum { CALL_ENTRY, CALL_EXIT, INTERRUPTION } trap;
  bool is_rewound; // the tracer has prepared the restart of the call
  struct entry {
    long call;
    unsigned long first_argument, address, stack;
  } last_entry; // empty once the call must not be restarted
  long code; // see code_address
  long real_clock, file; // only until its new program has the shared memory
  struct registers saved; // at the entry of its current call
};

extern struct thread threads[MAX_THREADS];
extern int thread_count;
extern struct rule rules[MAX_CALLS];
extern struct shared *shared;
extern const char *directory;
extern pid_t program_id; // of the first process, or 0 until it is traced

// main.c
void emit(struct event event, const char *path, const void *data);
void fail(const char *what) __attribute__((noreturn));
struct thread *find_thread(pid_t id);
void resume(struct thread *thread, enum state state, int signal);

// arm64.c or x86-64.c
extern const char vdso_prefix[];
extern const bool forgets_interrupted_calls; // then each wait that the tracer may have to restart stops at its entry
void on_trap(struct thread *thread, int event, int signal);
bool is_32_bit(pid_t id);
bool get_registers(struct thread *thread, struct registers *registers); // false if the thread was killed
void set_registers(struct thread *thread, const struct registers *registers);
void repeat_call(struct thread *thread, const struct registers *entry); // at the exit of another call

// addresses.c
long free_address(pid_t id);
long code_address(struct thread *thread);

// launch.c
int launch(char **arguments);

// attributes.c
int set_attributes(void);

// xattr.c
bool changes_xattr(long call);
ssize_t read_xattr(struct thread *thread, char value[XATTR_SIZE_MAX]);
int restore_xattrs(void);

// crashes.c
void note_abort(pid_t id);
void report_crash(pid_t id, int signal);

// descriptions.c
int print_descriptions(int count, char **words);

// calls.c
void on_entry(struct thread *thread);
void on_exit_of_call(struct thread *thread);
void on_reply(struct thread *thread, const struct command *reply);
void unlock(struct thread *thread);
void return_from_call(struct thread *thread, long result);
void set_argument(struct thread *thread, long index, long value);
void substitute_call(struct thread *thread, long call, const long arguments[6]);
long fill_slot(struct thread *thread, const void *slot);
void replace_argument(struct thread *thread, long index, const void *slot);
long watch_lock(void);

// proc.c
ssize_t read_file(const char *path, void *to, size_t size, off_t position);
unsigned long status_field(pid_t id, const char *label, int base);
bool is_asleep(pid_t id);
bool is_stopped(pid_t id);
const char *proc_path(pid_t id, const char *kind, int descriptor);
mode_t mode_of(pid_t id, int descriptor);
long open_flags_of(pid_t id, int descriptor);

// waits.c
enum { ONLY_NOTED = 1 }; // the data of a seccomp stop that no rule has asked for
bool is_never_restarted(long call);
const struct wait *wait_of(pid_t id, struct registers *registers);
long timeout_ns(pid_t id, const struct wait *wait, struct registers *registers);
long decode_duration(const long time[2], enum duration_kind kind);
void encode_duration(long time[2], enum duration_kind kind, long duration_ns);
bool read_socket_option(pid_t id, int descriptor, int option, void *value, unsigned size);

// signals.c
void on_interruption(struct thread *thread, int signal);
void on_pause(struct thread *thread);
void follow_wait(struct thread *thread);
void force_interruption(struct thread *thread);
long expire_waits(void);
void prepare_parent(pid_t child);

// transfers.c
bool is_cut_short(pid_t id, struct registers *registers);
void restart_transfer(struct thread *thread, struct registers *registers);
void end_transfer(struct thread *thread);
void follow_transfer(struct thread *thread);

// durations.c
extern long slowest_drift_ppm; // 0 if durations are not traced
extern bool has_set_timer;
void scale_timeout(struct thread *thread);
long release_held_waits(void);
long timer_drift_ppm(void);
void stretch_duration(long time[2], enum duration_kind kind);
void unstretch_duration(long time[2], enum duration_kind kind);
void stretch_timer(struct thread *thread, const struct rule *rule);

// readings.c
long convert_result(struct thread *thread, long result);
long clock_of_timer(const struct thread *thread);
bool uses_cpu_timer(const struct thread *thread);
void read_result(struct thread *thread);
void detect_real_time(const struct thread *thread);
long real_file_times(struct thread *thread);

// boot-id.c
void set_boot_id(const void *text);
bool answer_boot_id_call(struct thread *thread);

// peer-names.c
void set_dialed_port(long proxy_port, long dialed_port);
void translate_peer_name(struct thread *thread);

// files.c
extern bool reports_all_files;
unsigned long identity_of(const struct stat *file);
void note_log(pid_t id);
bool is_reported(struct thread *thread, const struct rule *rule, char *path);
struct event event_of(struct thread *thread, enum event_type type);
void emit_call(struct thread *thread, const struct rule *rule, enum event_type type, const char *path);

// uses.c
enum { ONLY_WATCHED = 2 }; // the data of a seccomp stop that is only for report_use
void watch_uses(bool with_inotify);
bool describe_use(const char *link, struct event *event, char path[PATH_MAX]);
void emit_use(struct event event, const char *path);
bool report_use(struct thread *thread);
void on_opened(struct thread *thread);

// watches.c
extern int watch_queue; // -1 if there is none
void watch_open_files(void);
void watch_descriptor(pid_t id, int descriptor);
void read_watches(void);

// sync-flags.c
bool has_sync_flag(const char *path);
int print_sync_flags(int count, char **paths);

// memory.c
void create_shared(const char *path);
void remove_shared(void);
bool shares_memory(void);
bool read_memory(pid_t id, long from, void *to, size_t size);
bool read_path(pid_t id, unsigned long address, char path[PATH_MAX]);
bool write_memory(pid_t id, long to, const void *from, size_t size);
void set_call(struct registers *registers, long number, const long arguments[6]);
void on_exec(struct thread *thread);
void continue_mapping(struct thread *thread);

// clock.c
long real_ns(int clock);
long node_ns(int clock);
bool has_fast_clocks(void);
bool to_node_time(struct timespec *time);
bool from_node_time(struct timespec *time);
long stub_offset(const char *symbol);
void set_speed(long speed, long origin_ms);
void set_clocks(long jump_ns, long drift_ppm, bool resets);
void emit_clocks(void);
void answer_clock_call(struct thread *thread);
void translate_deadline(struct thread *thread, const struct rule *rule);
extern char __start_stubs[], __stop_stubs[];
