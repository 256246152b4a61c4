// Reports which files a program reads and changes. No thread waits for the harness. See ../file-uses.ts.
#include "tracer.h"
#include <sys/mman.h>

enum { RECENT_USES = 4096, HANDLE_BYTES = 128, HANDLE_IDENTIFIES = 0x200, RESOLVES_IN_ROOT = 0x10 };

static bool is_watching, uses_inotify;
// A use is reported again only if another one has taken its place here.
static unsigned long recent[RECENT_USES];

void watch_uses(bool with_inotify) {
  is_watching = true;
  uses_inotify = with_inotify;
  if (uses_inotify) watch_open_files();
  memset(recent, 0, sizeof recent);
}

// Distinguishes the files that have had the same inode number. It is 0 where the file system has no handles.
static unsigned generation_of(const char *link) {
  union {
    struct file_handle handle;
    char space[sizeof(struct file_handle) + HANDLE_BYTES];
  } of = {.handle.handle_bytes = HANDLE_BYTES};
  int mount;
  if (name_to_handle_at(AT_FDCWD, link, &of.handle, &mount, AT_SYMLINK_FOLLOW | HANDLE_IDENTIFIES) &&
      name_to_handle_at(AT_FDCWD, link, &of.handle, &mount, AT_SYMLINK_FOLLOW))
    return 0;
  unsigned hash = 0;
  for (unsigned at = 0; at < of.handle.handle_bytes; at++) hash = hash * 16777619 + of.handle.f_handle[at];
  return hash;
}

// `link` is a descriptor in /proc. False for anything but a file or a directory.
bool describe_use(const char *link, struct event *event, char path[PATH_MAX]) {
  struct stat file;
  if (stat(link, &file) || !(S_ISREG(file.st_mode) || S_ISDIR(file.st_mode))) return false;
  *event = (struct event){.type = USE, .inode = identity_of(&file), .size = file.st_size};
  event->position = generation_of(link);
  event->flags = S_ISDIR(file.st_mode) ? OF_DIRECTORY : 0;
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  path[MAX(length, 0)] = 0;
  return length > 0;
}

void emit_use(struct event event, const char *path) {
  unsigned long key = (event.inode * 31UL + event.position) * 31 + event.flags;
  if (recent[key % RECENT_USES] != key) emit(event, path, NULL);
  recent[key % RECENT_USES] = key;
}

static void report(const char *link, long use) {
  struct event event;
  char path[PATH_MAX];
  if (!describe_use(link, &event, path)) return;
  event.flags |= use;
  if (event.flags != READS || event.size > 0) emit_use(event, path);
}

static void report_descriptor(struct thread *thread, int argument, long use) {
  report(proc_path(thread->id, "fd", thread->saved.arguments[argument]), use);
}

// Opens the directory of the entry that a call names, and gives the entry's name. `base` is -1 for the working
// directory.
static int open_parent(struct thread *thread, int base, int argument, char name[PATH_MAX]) {
  char given[PATH_MAX], link[64], start[PATH_MAX] = "", path[2 * PATH_MAX];
  if (!read_path(thread->id, thread->saved.arguments[argument], given)) return -1;
  int descriptor = base < 0 ? AT_FDCWD : (int)thread->saved.arguments[base];
  if (descriptor == AT_FDCWD) snprintf(link, sizeof link, "/proc/%d/cwd", thread->id);
  else snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->id, descriptor);
  if (*given != '/' && readlink(link, start, sizeof start - 1) < 0) return -1;
  int length = snprintf(path, sizeof path, "./%s/%s", start, given);
  while (length > 2 && path[length - 1] == '/') path[--length] = 0;
  char *slash = strrchr(path, '/');
  strcpy(name, slash + 1);
  *slash = 0;
  // An absolute symlink must lead to the program's files, which may be in another mount namespace.
  snprintf(link, sizeof link, "/proc/%d/root", thread->id);
  int root = open(link, O_PATH);
  unsigned long how[] = {O_PATH, 0, RESOLVES_IN_ROOT};
  int parent = syscall(SYS_openat2, root, path, how, sizeof how);
  if (parent < 0) parent = openat(root, path, O_PATH);
  close(root);
  return parent;
}

enum entry_change { ADDS, ADDS_DIRECTORY, REPLACES, RENAMES };

static void report_new_directory(int parent, const char *name) {
  char start[PATH_MAX] = "", path[2 * PATH_MAX];
  if (readlink(proc_path(getpid(), "fd", parent), start, sizeof start - 1) < 0) return;
  snprintf(path, sizeof path, "%s/%s", start, name);
  emit((struct event){.type = USE, .flags = MAKES | OF_DIRECTORY}, path, NULL);
}

// A new name publishes a file, so it counts as a change of that file.
static void report_entry(struct thread *thread, int base, int argument, enum entry_change change) {
  char name[PATH_MAX];
  int parent = open_parent(thread, base, argument, name);
  if (parent < 0) return;
  int entry = openat(parent, name, O_PATH | O_NOFOLLOW);
  if (entry >= 0 && change == RENAMES) report(proc_path(getpid(), "fd", entry), CHANGES);
  if (entry < 0 && change == ADDS_DIRECTORY) report_new_directory(parent, name);
  bool adds = entry < 0 && (change == ADDS || change == ADDS_DIRECTORY);
  if (adds || change == REPLACES) report(proc_path(getpid(), "fd", parent), CHANGES);
  if (entry >= 0) close(entry);
  close(parent);
}

static void report_copy(struct thread *thread, int from, int to) {
  report_descriptor(thread, from, READS);
  report_descriptor(thread, to, CHANGES);
}

static void report_mapping(struct thread *thread) {
  const unsigned long *arguments = thread->saved.arguments;
  bool writes = arguments[3] & MAP_SHARED && arguments[2] & PROT_WRITE;
  report_descriptor(thread, 4, MAPS | READS | (writes ? CHANGES : 0));
}

// The numbers that newer architectures lack.
#ifndef SYS_rename
enum { SYS_rename = -300, SYS_link, SYS_symlink, SYS_mkdir };
#endif

static void report_call(struct thread *thread) {
  const unsigned long *arguments = thread->saved.arguments;
  switch (thread->saved.call) {
  case SYS_read:
  case SYS_readv:
  case SYS_pread64:
  case SYS_preadv:
  case SYS_preadv2:
  case SYS_getdents64: return report_descriptor(thread, 0, READS);
  case SYS_write:
  case SYS_writev:
  case SYS_pwrite64:
  case SYS_pwritev:
  case SYS_pwritev2: return report_descriptor(thread, 0, CHANGES);
  case SYS_sendfile: return report_copy(thread, 1, 0);
  case SYS_splice:
  case SYS_copy_file_range: return report_copy(thread, 0, 2);
  case SYS_mmap: return report_mapping(thread);
  case SYS_rename:
  case SYS_link: report_entry(thread, -1, 0, RENAMES); return report_entry(thread, -1, 1, REPLACES);
  case SYS_renameat:
  case SYS_renameat2:
  case SYS_linkat: report_entry(thread, 0, 1, RENAMES); return report_entry(thread, 2, 3, REPLACES);
  case SYS_open:
    if (arguments[1] & O_CREAT) report_entry(thread, -1, 0, ADDS);
    return;
  case SYS_openat:
    if (arguments[2] & O_CREAT) report_entry(thread, 0, 1, ADDS);
    return;
  case SYS_symlink: return report_entry(thread, -1, 1, ADDS);
  case SYS_symlinkat: return report_entry(thread, 1, 2, ADDS);
  case SYS_mkdir: return report_entry(thread, -1, 0, ADDS_DIRECTORY);
  case SYS_mkdirat: return report_entry(thread, 0, 1, ADDS_DIRECTORY);
  }
}

// Returns true if the call has stopped only for this report.
bool report_use(struct thread *thread) {
  if (!is_watching) return false;
  report_call(thread);
  long call = thread->saved.call;
  thread->is_opening =
      uses_inotify && (call == SYS_open || call == SYS_openat || call == SYS_openat2 || call == SYS_creat);
  unsigned long data = 0;
  ptrace(PTRACE_GETEVENTMSG, thread->id, 0, &data);
  return data == ONLY_WATCHED;
}

void on_opened(struct thread *thread) {
  struct registers registers;
  thread->is_opening = false;
  if (get_registers(thread, &registers) && registers.result >= 0) watch_descriptor(thread->id, registers.result);
}
