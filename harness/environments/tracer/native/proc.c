// What /proc shows of a thread.
#include "tracer.h"

ssize_t read_file(const char *path, void *to, size_t size, off_t position) {
  int file = open(path, O_RDONLY);
  if (file < 0) return 0;
  ssize_t count = pread(file, to, size, position);
  close(file);
  return count < 0 ? 0 : count;
}

// The text after `label`, which is empty if the thread is gone.
static const char *field_of(const char *path, const char *label) {
  static char text[1 << 14];
  text[read_file(path, text, sizeof text - 1, 0)] = 0;
  const char *found = strstr(text, label);
  return found ? found + strlen(label) : "";
}

static const char *status_path(pid_t id) {
  static char path[64];
  snprintf(path, sizeof path, "/proc/%d/status", id);
  return path;
}

unsigned long status_field(pid_t id, const char *label, int base) {
  return strtoul(field_of(status_path(id), label), NULL, base);
}

// Not while it waits for a disk, which no signal interrupts.
bool is_asleep(pid_t id) { return *field_of(status_path(id), "\nState:\t") == 'S'; }

const char *proc_path(pid_t id, const char *kind, int descriptor) {
  static char path[64];
  snprintf(path, sizeof path, "/proc/%d/%s/%d", id, kind, descriptor);
  return path;
}

long open_flags_of(pid_t id, int descriptor) {
  return strtol(field_of(proc_path(id, "fdinfo", descriptor), "\nflags:"), NULL, 8);
}

mode_t mode_of(pid_t id, int descriptor) {
  struct stat file;
  return stat(proc_path(id, "fd", descriptor), &file) ? 0 : file.st_mode;
}

// False if the thread was killed during its stop.
bool is_stopped(pid_t id) { return !ptrace(PTRACE_GETEVENTMSG, id, 0, &(unsigned long){0}); }
