// Describes the file that a call uses, while its thread is stopped. It only reads.
#include "tracer.h"

// Of a larger overwrite, no previous bytes are sent, and the harness keeps it.
enum { MAX_SAVED_BYTES = 64 << 20 };

static const char *descriptor_path(struct thread *thread, const struct rule *rule, const char *kind) {
  return proc_path(thread->id, kind, thread->saved.arguments[rule->file]);
}

struct event event_of(struct thread *thread, enum event_type type) {
  struct event event = {.type = type, .thread = thread->id, .call = thread->saved.call};
  for (int at = 0; at < 6; at++) event.arguments[at] = thread->saved.arguments[at];
  // The kernel syncs whole pages, which may be larger than those of the harness's model.
  if (event.call == SYS_msync) event.arguments[1] = roundup(thread->saved.arguments[1], getpagesize());
  event.elapsed_ns = real_ns(CLOCK_MONOTONIC) - thread->entered_ns;
  return event;
}

// Inode numbers repeat across mounts. ../disk/inodes.ts has the same function.
unsigned long identity_of(const struct stat *file) { return file->st_ino + file->st_dev * 0x9e3779b97f4a7c15UL; }

bool reports_all_files;
// Of the launcher's standard error. The harness owns that file, so its writes need not wait for the lock.
static unsigned long log_identity;

void note_log(pid_t id) {
  struct stat file;
  if (!stat(proc_path(id, "fd", STDERR_FILENO), &file)) log_identity = identity_of(&file);
}

// Also true for a call without a descriptor, which the harness examines itself.
bool is_reported(struct thread *thread, const struct rule *rule, char *path) {
  *path = 0;
  if (rule->file < 0) return true;
  ssize_t length = readlink(descriptor_path(thread, rule, "fd"), path, PATH_MAX - 1);
  if (length < 0 && errno == EACCES && is_stopped(thread->id)) fail("a process hides its files with PR_SET_DUMPABLE");
  if (length <= 0 || *path != '/') return false;
  path[length] = 0;
  size_t prefix = strlen(directory);
  if (!reports_all_files && (strncmp(path, directory, prefix) || (path[prefix] && path[prefix] != '/'))) {
    emit(event_of(thread, OUTSIDE), path, NULL);
    return false;
  }
  // A write to a named pipe could block while it holds the lock.
  struct stat file;
  if (stat(descriptor_path(thread, rule, "fd"), &file) || identity_of(&file) == log_identity) return false;
  return S_ISREG(file.st_mode) || S_ISDIR(file.st_mode);
}

static long length_of_write(struct thread *thread, const struct rule *rule) {
  unsigned long count = thread->saved.arguments[2], length = rule->is_array ? 0 : count;
  static struct iovec parts[IOV_MAX];
  if (rule->is_array && count <= IOV_MAX &&
      read_memory(thread->id, thread->saved.arguments[1], parts, count * sizeof *parts))
    while (count > 0) length += parts[--count].iov_len;
  return length < INT_MAX ? length : INT_MAX;
}

// The number of bytes between the end of the last data after `position` and `size`. They read as zeros.
static long final_hole(const char *path, off_t position, off_t size) {
  int file = open(path, O_RDONLY);
  if (file < 0) return 0;
  for (off_t data; (data = lseek(file, position, SEEK_DATA)) >= 0;) position = lseek(file, data, SEEK_HOLE);
  bool has_no_more_data = errno == ENXIO;
  close(file);
  return has_no_more_data && position >= 0 && position < size ? size - position : 0;
}

// The data of a write's entry is the bytes that it is about to overwrite. The length of an ftruncate's entry is that of
// the hole at the end of the file.
void emit_call(struct thread *thread, const struct rule *rule, enum event_type type, const char *path) {
  struct event event = event_of(thread, type);
  struct stat file;
  if (rule->file >= 0 && !stat(descriptor_path(thread, rule, "fd"), &file)) {
    char info[128] = "";
    if (rule->action != SYNC) read_file(descriptor_path(thread, rule, "fdinfo"), info, sizeof info - 1, 0);
    sscanf(info, "pos: %ld flags: %lo", &event.position, (unsigned long *)&event.flags);
    // Opening the file would break the program's lease on it.
    bool checks_flag = (rule->action == WRITE || rule->action == CHANGE) && !strstr(info, "LEASE");
    if (checks_flag && has_sync_flag(descriptor_path(thread, rule, "fd"))) event.flags |= O_SYNC;
    event.inode = identity_of(&file);
    event.size = file.st_size;
  }
  if (type == ENTER && event.call == SYS_ftruncate)
    event.length = final_hole(descriptor_path(thread, rule, "fd"), event.arguments[1], event.size);
  char *previous = NULL;
  if (type == ENTER && changes_xattr(event.call) && (previous = malloc(XATTR_SIZE_MAX))) {
    event.length = read_xattr(thread, previous);
    event.data_bytes = MAX(event.length, 0);
  }
  if (rule->action == WRITE) {
    long options = event.call == SYS_pwritev2 ? event.arguments[5] : 0;
    if (options & RWF_SYNC) event.flags |= O_SYNC;
    if (options & RWF_DSYNC) event.flags |= O_DSYNC;
    if (rule->operand >= 0 && event.arguments[rule->operand] >= 0) event.position = event.arguments[rule->operand];
    if (event.flags & O_APPEND || options & RWF_APPEND) event.position = event.size;
    event.length = length_of_write(thread, rule);
    long overlap = event.size - event.position < event.length ? event.size - event.position : event.length;
    if (type == ENTER && overlap > 0 && overlap <= MAX_SAVED_BYTES && (previous = malloc(overlap)))
      event.data_bytes = read_file(descriptor_path(thread, rule, "fd"), previous, overlap, event.position);
  }
  emit(event, path, previous);
  free(previous);
}
