/* Logs how to undo each write until its file is synced. power-loss.ts applies those logs. Changes that have no log,
 * such as renames and writes through stdio, are durable at once, which a real disk may do too. */
#include "preload.h"

/* Followed by the `length` bytes that the write has replaced. */
typedef struct {
  int64_t simulation_ns, offset, old_size, length;
} UndoRecord;

ASSERT_OFFSET(UndoRecord, simulation_ns, 0);
ASSERT_OFFSET(UndoRecord, offset, 8);
ASSERT_OFFSET(UndoRecord, old_size, 16);
ASSERT_OFFSET(UndoRecord, length, 24);
ASSERT_SIZE(UndoRecord, 32);

static const char *undo_path(const struct stat *file, const char *extension) {
  static char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/undo/%lu.%s", world()->home, file->st_ino, extension);
  return path;
}

static void log_undo(int fd, const struct stat *file, off_t offset, size_t size) {
  char own[32];
  snprintf(own, sizeof own, "/proc/self/fd/%d", fd);
  /* The link keeps the inode's number from being reused. */
  linkat(AT_FDCWD, own, AT_FDCWD, undo_path(file, "file"), AT_SYMLINK_FOLLOW);
  UndoRecord record = {world()->now.simulation_ns, offset, file->st_size, 0};
  char *old = offset < file->st_size ? malloc(size) : NULL;
  if (old) {
    int readable = syscall(SYS_openat, AT_FDCWD, own, O_RDONLY);
    record.length = pread(readable, old, size, offset);
    close(readable);
  }
  int log = open(undo_path(file, "log"), O_WRONLY | O_CREAT | O_APPEND, 0600);
  struct iovec parts[] = {{&record, sizeof record}, {old, record.length}};
  if (syscall(SYS_writev, log, parts, 2) != (long)sizeof record + record.length)
    refuse("cannot write to its scratch directory (%m)");
  close(log);
  free(old);
}

void mark_durable(int fd) {
  struct stat file;
  if (fstat(fd, &file) == 0) unlink(undo_path(&file, "log"));
}

/* Only a file with unsynced writes takes time. */
int fsync(int fd) {
  struct stat file;
  if (fstat(fd, &file)) return -1;
  if (!me || access(undo_path(&file, "log"), F_OK)) return 0;
  world()->syncs++;
  for (int64_t end_ns = begin_wait(world()->now.sync_ns); world()->now.monotonic_ns < end_ns;) park(end_ns);
  unlink(undo_path(&file, "log"));
  return 0;
}

int fdatasync(int fd) { return fsync(fd); }
int sync_file_range(int fd, off64_t offset, off64_t size, unsigned flags) { return 0; }

int syncfs(int fd) {
  if (me) refuse("syncs a whole file system (syncfs)");
  return 0;
}

/* An offset of -1 is the file's position. */
static ssize_t write_parts(int fd, const struct iovec *parts, int count, off_t offset) {
  struct stat file;
  if (!me || is_connection(fd) || fstat(fd, &file)) return pwritev2(fd, parts, count, offset, 0);
  /* Another task may be waiting for this pipe. */
  EACH_TASK(task, world()) task->is_due |= task != me && !S_ISREG(file.st_mode);
  if (!S_ISREG(file.st_mode) || file.st_nlink == 0) return pwritev2(fd, parts, count, offset, 0);
  int flags = fcntl(fd, F_GETFL);
  off_t start = flags & O_APPEND ? file.st_size : offset < 0 ? lseek(fd, 0, SEEK_CUR) : offset, size = 0;
  for (int i = 0; i < count; i++) size += parts[i].iov_len;
  if (world()->now.is_disk_full && start + size > file.st_size) {
    world()->failed_writes++;
    return fail(ENOSPC);
  }
  log_undo(fd, &file, start, size);
  if (pwritev2(fd, parts, count, offset, 0) != size) refuse("cannot write to its scratch directory (%m)");
  if (flags & O_DSYNC) fsync(fd);
  return size;
}

ssize_t pwrite(int fd, const void *bytes, size_t size, off_t at) {
  return write_parts(fd, &(struct iovec){(void *)bytes, size}, 1, at);
}

ssize_t write(int fd, const void *bytes, size_t size) { return pwrite(fd, bytes, size, -1); }
ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t at) { return pwrite(fd, bytes, size, at); }
ssize_t writev(int fd, const struct iovec *parts, int count) { return write_parts(fd, parts, count, -1); }
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t at) { return write_parts(fd, parts, count, at); }
ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t at) { return pwritev(fd, parts, count, at); }

int ftruncate(int fd, off_t size) {
  mark_durable(fd);
  return REAL(ftruncate)(fd, size);
}

int ftruncate64(int fd, off64_t size) { return ftruncate(fd, size); }

int truncate(const char *path, off_t size) {
  struct stat file;
  if (stat(path, &file) == 0) unlink(undo_path(&file, "log"));
  return REAL(truncate)(path, size);
}

/* The evidence for a power loss, which must keep only the first word. */
void write_power_marker(void) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/undo/marker", world()->home);
  int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  write(fd, "synced", 6);
  mark_durable(fd);
  write(fd, " unsynced", 9);
  close(fd);
}
