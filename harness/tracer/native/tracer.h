// Intercepts the system calls of one process tree. The harness decides what happens to them: see ../protocol.ts.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

enum { MAX_THREADS = 16384, MAX_CALLS = 512, SLOT_BYTES = 32, CLOCKS = CLOCK_TAI + 1, NS = 1000000000 };

// Every traced process maps a page of code and the shared memory here, below the lowest address that linkers use.
#define CODE_ADDRESS 0x100000L
#define SHARED_ADDRESS (CODE_ADDRESS + PAGE_SIZE)

struct shared {
  long version; // a sequence lock: odd while the clocks change
  long drift_ppm;
  struct {
    long since_ns, shift_ns;
    long read_version; // the last version in which the program read this clock
  } clocks[CLOCKS];
  char slots[MAX_THREADS][SLOT_BYTES]; // replaced arguments, since the program's own memory must not change
};

enum action { PASS, WRITE, SYNC, CHANGE, DEADLINE, READ_CLOCK, SOCKET, DATAGRAM };

// Arguments are numbered from 0, and -1 means none.
struct rule {
  long action, is_gated;
  long file; // the argument with a descriptor; calls on anything outside the directory pass
  long operand; // WRITE: the argument with the position. DEADLINE: the one with the time
  long is_array; // WRITE: the data is an array of iovec. DEADLINE: the time is an itimerspec
};

enum event_type { GATE, ENTER, EXIT, OUTSIDE, PAUSED, RESUMED, CLOCK, PROBLEM };

// Followed by the path and the data.
struct event {
  long type, thread, call, arguments[6], result, elapsed_ns;
  long inode, size, flags, position, length;
  long path_bytes, data_bytes;
};

enum command_type { SET_RULE, PROCEED, IGNORE, RETURN, REPLACE, SET_CLOCK, GET_CLOCK, SET_ARGUMENT, SHORTEN };

struct command {
  long type, target, values[5];
};

enum state {
  RUNNING, AT_GATE, QUEUED, AT_ENTRY, IN_CALL, AT_EXIT,
  // The calls that a new program makes for us, in order.
  MAPPING_CODE, OPENING_SHARED, MAPPING_SHARED, CLOSING_SHARED
};

struct thread {
  pid_t id;
  enum state state;
  bool is_paused, has_changed_registers;
  bool waits_at_exit; // of its current write
  long cut_length_address, cut_length; // the iov_len that a short write has changed, and its own value
  long entered_ns;
  long real_clock, file; // only until its new program has the shared memory
  struct user_regs_struct saved; // at the entry of its current call
};

extern struct thread threads[MAX_THREADS];
extern int thread_count;
extern struct rule rules[MAX_CALLS];
extern struct shared *shared;
extern const char *directory;

// main.c
void emit(struct event event, const char *path, const void *data);
void fail(const char *what) __attribute__((noreturn));
void resume(struct thread *thread, enum state state, int signal);

// launch.c
int launch(char **arguments);

// attributes.c
int set_attributes(void);

// descriptions.c
int print_descriptions(int count, char **words);

// calls.c
unsigned long long *argument(struct user_regs_struct *registers, long index);
void on_entry(struct thread *thread);
void on_exit_of_call(struct thread *thread);
void on_reply(struct thread *thread, const struct command *reply);
void unlock(struct thread *thread);
void return_from_call(struct thread *thread, long result);
void replace_argument(struct thread *thread, long index, const void *slot);

// files.c
bool is_in_directory(struct thread *thread, const struct rule *rule, char *path);
struct event event_of(struct thread *thread, enum event_type type);
void emit_call(struct thread *thread, const struct rule *rule, enum event_type type, const char *path);

// memory.c
void create_shared(const char *path);
void remove_shared(void);
bool shares_memory(void);
bool read_memory(pid_t id, long from, void *to, size_t size);
bool write_memory(pid_t id, long to, const void *from, size_t size);
void on_exec(struct thread *thread);
void continue_mapping(struct thread *thread);

// clock.c
long real_ns(int clock);
long stub_address(const char *symbol);
void set_clocks(long jump_ns, long drift_ppm, bool resets);
void emit_clocks(void);
void answer_clock_call(struct thread *thread);
void translate_deadline(struct thread *thread, const struct rule *rule);
extern char __start_stubs[], __stop_stubs[];
