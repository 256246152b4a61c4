// Gives each new program the shared memory, and points the clock symbols of its vDSO at the stubs of clock.c.
#include "tracer.h"
#include <elf.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/shm.h>

struct shared *shared;
static int shared_id;

// Linux lets processes attach a segment that is already marked for removal, so nothing is left after a kill.
void create_shared(void) {
  shared_id = shmget(IPC_PRIVATE, sizeof *shared, 0600);
  if (shared_id < 0 || (shared = shmat(shared_id, NULL, 0)) == (void *)-1) fail("cannot create shared memory");
  shmctl(shared_id, IPC_RMID, NULL);
}

// Only clocks need the segment, which is out of reach in another IPC namespace. Otherwise a program gets private pages.
bool shares_memory(void) { return rules[SYS_clock_gettime].action == READ_CLOCK; }

bool read_memory(pid_t id, long from, void *to, size_t size) {
  return process_vm_readv(id, &(struct iovec){to, size}, 1, &(struct iovec){(void *)from, size}, 1, 0) == (long)size;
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
    if (!strncmp(name, "__vdso_", 7)) name += 7;
    if (!strcmp(name, "clock_gettime")) thread->real_clock = vdso + symbol->st_value;
    long offset = stub_address(name) - vdso;
    if (stub_address(name)) patch(thread->id, vdso + ((char *)&symbol->st_value - own), &offset, sizeof offset);
  }
}

void on_exec(struct thread *thread) {
  if (ptrace(PTRACE_GETREGS, thread->id, 0, &thread->saved)) return;
  errno = ENOEXEC;
  if (thread->saved.cs != 0x33) fail("a 32-bit program cannot be traced");
  long vdso = rules[SYS_clock_gettime].action == READ_CLOCK ? vdso_of(thread->id) : 0;
  if (vdso) redirect_clocks(thread, vdso);
  resume(thread, MAPPING_CODE, 0);
}

// A start script may have changed its user.
static void share_with_user_of(pid_t id) {
  char path[64];
  struct stat process;
  snprintf(path, sizeof path, "/proc/%d", id);
  if (stat(path, &process) || process.st_uid == geteuid()) return;
  shmctl(shared_id, IPC_SET, &(struct shmid_ds){.shm_perm = {.uid = process.st_uid, .gid = getegid(), .mode = 0600}});
}

// The program's first call, which precedes any reading of a clock, is replaced by each of ours and then repeated.
void continue_mapping(struct thread *thread) {
  struct user_regs_struct r;
  if (ptrace(PTRACE_GETREGS, thread->id, 0, &r)) return;
  enum state next = thread->state;
  bool is_code = next == MAPPING_CODE;
  if (thread->has_changed_registers) {
    errno = -r.rax;
    if (r.rax != (is_code ? CODE_ADDRESS : SHARED_ADDRESS)) fail("cannot map memory into a program");
    if (is_code && thread->real_clock) {
      patch(thread->id, CODE_ADDRESS, &thread->real_clock, sizeof(long));
      patch(thread->id, CODE_ADDRESS + sizeof(long), __start_stubs, __stop_stubs - __start_stubs);
    }
    r = thread->saved;
    r.rax = r.orig_rax;
    r.rip -= 2; // the length of the syscall instruction
    thread->has_changed_registers = false;
    next = is_code ? MAPPING_SHARED : RUNNING;
  } else if ((long)r.rax == -ENOSYS) { // an entry, and not the exit of execve
    bool attaches = !is_code && shares_memory();
    long flags = MAP_PRIVATE | MAP_ANON | MAP_FIXED_NOREPLACE;
    long code[6] = {CODE_ADDRESS, PAGE_SIZE, PROT_READ | PROT_EXEC, flags, -1};
    long unshared[6] = {SHARED_ADDRESS, sizeof *shared, PROT_READ | PROT_WRITE, flags, -1};
    long memory[6] = {shared_id, SHARED_ADDRESS};
    if (attaches) share_with_user_of(thread->id);
    thread->saved = r;
    thread->has_changed_registers = true;
    r.orig_rax = attaches ? SYS_shmat : SYS_mmap;
    for (int at = 0; at < 6; at++) *argument(&r, at) = is_code ? code[at] : attaches ? memory[at] : unshared[at];
  }
  ptrace(PTRACE_SETREGS, thread->id, 0, &r);
  resume(thread, next, 0);
}
