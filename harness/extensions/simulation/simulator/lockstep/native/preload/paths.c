/* Keeps the server from reading the host's state, and from writing outside its scratch directory. */
#include "preload.h"

static bool starts_with(const char *text, const char *prefix) { return !strncmp(text, prefix, strlen(prefix)); }
static bool is_random(const char *path) { return !strcmp(path, "/dev/urandom") || !strcmp(path, "/dev/random"); }
static bool is_host_state(const char *path) { return starts_with(path, "/proc/") || starts_with(path, "/sys/"); }

/* Other files would carry data from one seed to the next. */
static void check_writable(const char *path) {
  char directory[PATH_MAX] = "";
  if (*path != '/' && !getcwd(directory, sizeof directory)) return;
  if (starts_with(*directory ? directory : path, world()->home)) return;
  if (starts_with(path, "/dev/") && !starts_with(path, "/dev/shm/")) return;
  refuse("writes %s%s%s, outside its {{directory}}", directory, *directory ? "/" : "", path);
}

static int open_random(void) {
  char bytes[4096];
  int fd = memfd_create("random", MFD_CLOEXEC);
  fill_randomly(bytes, sizeof bytes);
  syscall(SYS_pwrite64, fd, bytes, sizeof bytes, 0L);
  return fd;
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, int) : 0;
  va_end(rest);
  if (is_host_state(path)) return fail(ENOENT);
  if (is_random(path)) return open_random();
  if (flags & (O_WRONLY | O_RDWR)) check_writable(path);
  int fd = syscall(SYS_openat, AT_FDCWD, path, flags, mode);
  if (fd >= 0 && flags & O_TRUNC) mark_durable(fd);
  return fd;
}

FILE *fopen(const char *path, const char *mode) {
  if (is_random(path)) return fdopen(open_random(), "r");
  if (is_host_state(path)) return REAL(fopen)("", mode);
  if (*mode != 'r') check_writable(path);
  return REAL(fopen)(path, mode);
}

int mkdir(const char *path, mode_t mode) {
  if (me) check_writable(path);
  return REAL(mkdir)(path, mode);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));
FILE *fopen64(const char *path, const char *mode) { return fopen(path, mode); }
