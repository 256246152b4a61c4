// After a power loss, a program that opens the kernel's boot id gets a file in memory with a new one.
#include "tracer.h"

#define BOOT_ID_PATH "/proc/sys/kernel/random/boot_id"
#define COPY_NAME "faultline-boot-id"
enum { ID_BYTES = 36, MFD_CLOSE_ON_EXEC = 1 };

_Static_assert(ID_BYTES <= (int)VALUES_BYTES, "SET_BOOT_ID has the id in its values");
static char boot_id[ID_BYTES + 1];
static struct stat original;

void set_boot_id(const void *text) {
  memcpy(boot_id, text, ID_BYTES);
  boot_id[ID_BYTES] = '\n';
  // It stays open, because the file gets another inode number once it has left the cache.
  fstat(open(BOOT_ID_PATH, O_RDONLY), &original);
}

static bool is_boot_id(pid_t id, int base, long address) {
  char path[PATH_MAX], seen[PATH_MAX + 64];
  if (!read_path(id, address, path)) return false;
  // Another mount of /proc has other inodes.
  if (!strcmp(path, BOOT_ID_PATH)) return true;
  if (*path == '/') snprintf(seen, sizeof seen, "/proc/%d/root%s", id, path);
  else if (base == AT_FDCWD) snprintf(seen, sizeof seen, "/proc/%d/cwd/%s", id, path);
  else snprintf(seen, sizeof seen, "/proc/%d/fd/%d/%s", id, base, path);
  struct stat file;
  return !stat(seen, &file) && file.st_dev == original.st_dev && file.st_ino == original.st_ino;
}

static long fill_copy(struct thread *thread, long descriptor) {
  if (descriptor < 0) return descriptor;
  int copy = open(proc_path(thread->id, "fd", descriptor), O_WRONLY);
  bool is_filled = copy >= 0 && write(copy, boot_id, sizeof boot_id) == sizeof boot_id;
  // The file is missing if the thread was killed.
  if (!is_filled && errno != ENOENT && is_stopped(thread->id)) fail("cannot give a program a new boot id");
  if (copy >= 0) close(copy);
  return descriptor;
}

static bool answer_open(struct thread *thread) {
  const struct registers *r = &thread->saved;
  bool has_base = r->call != SYS_open;
  long flags = has_base ? r->arguments[2] : r->arguments[1];
  if (r->call == SYS_openat2 && !read_memory(thread->id, r->arguments[2], &flags, sizeof flags)) return false;
  if (flags & (O_ACCMODE | O_CREAT | O_TRUNC | O_DIRECTORY)) return false;
  if (is_boot_id(thread->id, has_base ? (int)r->arguments[0] : AT_FDCWD,
                 has_base ? r->arguments[1] : r->arguments[0])) {
    long name = fill_slot(thread, (char[SLOT_BYTES]){COPY_NAME});
    thread->complete = fill_copy;
    substitute_call(thread, SYS_memfd_create, (long[6]){name, flags & O_CLOEXEC ? MFD_CLOSE_ON_EXEC : 0});
  } else resume(thread, RUNNING, 0);
  return true;
}

static long keep_result(struct thread *thread, long result) { return result; }

// libmdbx trusts the id only if its file is in procfs.
static void answer_fstatfs(struct thread *thread) {
  char target[64] = "";
  ssize_t length = readlink(proc_path(thread->id, "fd", thread->saved.arguments[0]), target, sizeof target - 1);
  if (length < 0 || strcmp(target, "/memfd:" COPY_NAME " (deleted)")) return resume(thread, RUNNING, 0);
  thread->complete = keep_result;
  substitute_call(thread, SYS_statfs,
                  (long[6]){fill_slot(thread, (char[SLOT_BYTES]){"/proc"}), thread->saved.arguments[1]});
}

// Returns false if the call is left to its rule.
bool answer_boot_id_call(struct thread *thread) {
  long call = thread->saved.call;
  if (!*boot_id) return false;
  if (call == SYS_open || call == SYS_openat || call == SYS_openat2) return answer_open(thread);
  if (call == SYS_fstatfs) answer_fstatfs(thread);
  return call == SYS_fstatfs;
}
