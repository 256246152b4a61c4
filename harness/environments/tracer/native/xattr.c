// Saves an extended attribute before a call changes it, and puts it back after a power loss.
#include "tracer.h"

bool changes_xattr(long call) {
  return (call >= SYS_setxattr && call <= SYS_fsetxattr) || (call >= SYS_removexattr && call <= SYS_fremovexattr);
}

// Like getxattr, for the attribute that the waiting call names.
ssize_t read_xattr(struct thread *thread, char value[XATTR_SIZE_MAX]) {
  const struct registers *r = &thread->saved;
  char name[PATH_MAX], path[PATH_MAX], seen[PATH_MAX + 64];
  if (!read_path(thread->id, r->arguments[1], name)) return -1;
  if (r->call == SYS_fsetxattr || r->call == SYS_fremovexattr)
    return getxattr(proc_path(thread->id, "fd", r->arguments[0]), name, value, XATTR_SIZE_MAX);
  if (!read_path(thread->id, r->arguments[0], path)) return -1;
  const char *self = "/proc/self/";
  if (!strncmp(path, self, strlen(self))) snprintf(seen, sizeof seen, "/proc/%d/%s", thread->id, path + strlen(self));
  else snprintf(seen, sizeof seen, "/proc/%d/%s/%s", thread->id, *path == '/' ? "root" : "cwd", path);
  bool follows_link = r->call == SYS_setxattr || r->call == SYS_removexattr;
  return (follows_link ? getxattr : lgetxattr)(seen, name, value, XATTR_SIZE_MAX);
}

// `tracer xattrs` reads records of "FILE NAME_BYTES VALUE_BYTES:", the name and the value. -1 bytes removes it.
int restore_xattrs(void) {
  static char value[XATTR_SIZE_MAX];
  char file[64];
  long name_bytes, value_bytes;
  while (scanf("%63s %ld %ld:", file, &name_bytes, &value_bytes) == 3) {
    char name[XATTR_NAME_MAX + 1] = "";
    if (name_bytes > XATTR_NAME_MAX || value_bytes > XATTR_SIZE_MAX || !fread(name, name_bytes, 1, stdin)) return 64;
    if (value_bytes > 0 && !fread(value, value_bytes, 1, stdin)) return 64;
    if (value_bytes < 0 ? !removexattr(file, name) || errno == ENODATA : !setxattr(file, name, value, value_bytes, 0))
      continue;
    perror(name);
    return 1;
  }
  return 0;
}
