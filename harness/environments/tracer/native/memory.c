// Gives each new program the shared memory, and points the clock symbols of its vDSO at the stubs of clock.c.
#include "tracer.h"
#include <elf.h>
#include <sys/auxv.h>
#include <sys/mman.h>

struct shared *shared;
static const char *shared_path;
static int shared_file;

// The code has a `struct code_header`, the stubs, and the path of the shared memory.
enum { PATH_OFFSET = CODE_BYTES - PATH_MAX };

void remove_shared(void) { unlink(shared_path); }

// A file, unlike a System V segment, is also in reach from another IPC namespace.
void create_shared(const char *path) {
  shared_path = path;
  shared_file = open(path, O_RDWR | O_CREAT | O_EXCL, 0600);
  if (shared_file < 0 || posix_fallocate(shared_file, 0, sizeof *shared)) fail(path);
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, shared_file, 0);
  if (shared == MAP_FAILED) fail(path);
}

// Only clocks need the file, which is out of reach after a chroot. Otherwise a program gets private pages.
bool shares_memory(void) { return rules[SYS_clock_gettime].action == READ_CLOCK; }

// The default seccomp profile of Docker 20.10 allows ptrace, but denies process_vm_readv.
static bool read_through_proc(pid_t id, long from, void *to, size_t size) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/mem", id);
  errno = 0;
  if (read_file(path, to, size, from) == (long)size) return true;
  // The files of a thread that is exiting belong to root.
  if (errno == EACCES && is_stopped(id)) errno = EPERM;
  return false;
}

bool read_memory(pid_t id, long from, void *to, size_t size) {
  long count = process_vm_readv(id, &(struct iovec){to, size}, 1, &(struct iovec){(void *)from, size}, 1, 0);
  if (count < 0 && (errno == EPERM || errno == ENOSYS)) return read_through_proc(id, from, to, size);
  return count == (long)size;
}

// Unlike process_vm_writev, this also writes to read-only pages. `size` is rounded up to whole words.
bool write_memory(pid_t id, long to, const void *from, size_t size) {
  for (size_t at = 0; at < size; at += sizeof(long)) {
    long word = 0;
    memcpy(&word, (const char *)from + at, size - at < sizeof word ? size - at : sizeof word);
    if (ptrace(PTRACE_POKEDATA, id, to + at, word)) return false;
  }
  return true;
}

static void patch(pid_t id, long to, const void *from, size_t size) {
  if (!write_memory(id, to, from, size) && errno != ESRCH) fail("cannot redirect the clock of a program");
}

static long vdso_of(pid_t id) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/auxv", id);
  FILE *file = fopen(path, "r");
  long entry[2], address = 0;
  while (file && fread(entry, sizeof entry, 1, file))
    if (entry[0] == AT_SYSINFO_EHDR) address = entry[1];
  if (file) fclose(file);
  return address;
}

// All processes have the same vDSO, so the symbols are found in this one's.
static void redirect_clocks(struct thread *thread, long vdso) {
  char *own = (char *)getauxval(AT_SYSINFO_EHDR);
  Elf64_Shdr *sections = (void *)(own + ((Elf64_Ehdr *)own)->e_shoff), *table = sections;
  while (table->sh_type != SHT_DYNSYM) table++;
  Elf64_Sym *symbols = (void *)(own + table->sh_offset);
  for (Elf64_Sym *symbol = symbols; symbol < symbols + table->sh_size / sizeof *symbol; symbol++) {
    const char *name = own + sections[table->sh_link].sh_offset + symbol->st_name;
    if (!strncmp(name, vdso_prefix, strlen(vdso_prefix))) name += strlen(vdso_prefix);
    if (!strcmp(name, "clock_gettime")) thread->real_clock = vdso + symbol->st_value;
    long offset = thread->code + stub_offset(name) - vdso;
    if (stub_offset(name)) patch(thread->id, vdso + ((char *)&symbol->st_value - own), &offset, sizeof offset);
  }
}

void on_exec(struct thread *thread) {
  errno = ENOEXEC;
  if (is_32_bit(thread->id)) fail("a 32-bit program cannot be traced");
  thread->code = free_address(thread->id);
  long vdso = shares_memory() ? vdso_of(thread->id) : 0;
  if (vdso) redirect_clocks(thread, vdso);
  resume(thread, MAPPING_CODE, 0);
}

// A start script may have changed its user.
static void share_with_user_of(pid_t id) {
  char path[64];
  struct stat process;
  snprintf(path, sizeof path, "/proc/%d", id);
  if (stat(path, &process) || process.st_uid == geteuid()) return;
  if (fchown(shared_file, process.st_uid, -1)) fail("cannot share the clocks with another user");
}

void set_call(struct registers *r, long number, const long arguments[6]) {
  r->call = number;
  for (int at = 0; at < 6; at++) r->arguments[at] = arguments[at];
}

// The size of the stubs depends on the compiler, and only the linker knows it.
static void fill_code_page(struct thread *thread) {
  size_t stubs_size = __stop_stubs - __start_stubs;
  size_t path_size = strlen(shared_path) + 1;
  if (stubs_size > PATH_OFFSET - STUBS_OFFSET) {
    errno = EOVERFLOW;
    fail("the compiler has made the clock stubs too large");
  }
  patch(thread->id, thread->code + STUBS_OFFSET, __start_stubs, stubs_size);
  patch(thread->id, thread->code + PATH_OFFSET, shared_path, path_size);
}

static void begin_step(struct thread *thread, struct registers *r) {
  long private = MAP_PRIVATE | MAP_ANON | MAP_FIXED_NOREPLACE;
  long flags = shares_memory() ? MAP_SHARED | MAP_FIXED_NOREPLACE : private;
  if (thread->state == MAPPING_CODE)
    set_call(r, SYS_mmap, (long[6]){thread->code, CODE_BYTES, PROT_READ | PROT_EXEC, private});
  else if (thread->state == OPENING_SHARED) {
    fill_code_page(thread);
    share_with_user_of(thread->id);
    set_call(r, SYS_openat, (long[6]){AT_FDCWD, thread->code + PATH_OFFSET, O_RDWR});
  } else if (thread->state == MAPPING_SHARED)
    set_call(r, SYS_mmap,
             (long[6]){thread->code + CODE_BYTES, sizeof *shared, PROT_READ | PROT_WRITE, flags, thread->file});
  else set_call(r, SYS_close, (long[6]){thread->file});
}

static enum state next_step(enum state done) {
  if (!shares_memory()) return done == MAPPING_CODE ? MAPPING_SHARED : RUNNING;
  return done == CLOSING_SHARED ? RUNNING : done + 1;
}

// The program's first call, which precedes any reading of a clock, is replaced by each of ours and then repeated.
void continue_mapping(struct thread *thread) {
  struct registers r;
  if (!get_registers(thread, &r)) return;
  if (thread->has_changed_registers) {
    errno = -r.result;
    if (r.result < 0) fail("cannot map memory into a program");
    if (thread->state == OPENING_SHARED) thread->file = r.result;
    if (thread->state == MAPPING_CODE)
      patch(thread->id, thread->code, &(struct code_header){CODE_MAGIC, thread->real_clock},
            sizeof(struct code_header));
    repeat_call(thread, &thread->saved);
    thread->has_changed_registers = false;
    thread->state = next_step(thread->state);
  } else if (r.result == -ENOSYS) { // an entry, and not the exit of execve
    thread->saved = r;
    thread->has_changed_registers = true;
    begin_step(thread, &r);
    set_registers(thread, &r);
  }
  resume(thread, thread->state, 0);
}

// Reads page by page, because the text may end just before unmapped memory.
bool read_path(pid_t id, unsigned long address, char path[PATH_MAX]) {
  size_t first = MIN(getpagesize() - address % getpagesize(), PATH_MAX);
  if (!read_memory(id, address, path, first)) return false;
  if (memchr(path, 0, first)) return true;
  return read_memory(id, address + first, path + first, PATH_MAX - first) && memchr(path, 0, PATH_MAX);
}
