// `tracer attributes` gives files the attributes that a power loss must keep. Node.js can set neither extended
// attributes nor exact times. Each line of the input is: FILE ORIGINAL MODE USER GROUP ACCESSED_NS MODIFIED_NS.
#include "tracer.h"
#include <linux/fs.h>
#include <sys/ioctl.h>

enum { INHERITED_FLAGS = FS_SYNC_FL | FS_DIRSYNC_FL | FS_NOATIME_FL | FS_NODUMP_FL };

// The kernel manages some attributes itself, such as security labels, and may refuse to set those.
static bool copy_extended_attributes(const char *original, const char *file) {
  static char names[XATTR_LIST_MAX], value[XATTR_SIZE_MAX];
  // A new file inherits these from its directory.
  removexattr(file, "system.posix_acl_access");
  removexattr(file, "system.posix_acl_default");
  ssize_t end = listxattr(original, names, sizeof names);
  for (ssize_t at = 0; at < end; at += strlen(names + at) + 1) {
    ssize_t size = getxattr(original, names + at, value, sizeof value);
    bool is_copied = size >= 0 && !setxattr(file, names + at, value, size, 0);
    if (!is_copied && strncmp(names + at, "security.", strlen("security."))) return false;
  }
  return true;
}

// As chattr(1) sets them. Not every file system has them, and no symlink does.
static void copy_flags(const char *original, const char *file) {
  int from = open(original, O_RDONLY), to = open(file, O_RDONLY), wanted, flags;
  if (!ioctl(from, FS_IOC_GETFLAGS, &wanted) && !ioctl(to, FS_IOC_GETFLAGS, &flags)) {
    flags = (flags & ~INHERITED_FLAGS) | (wanted & INHERITED_FLAGS);
    ioctl(to, FS_IOC_SETFLAGS, &flags);
  }
  close(from);
  close(to);
}

static struct timespec time_of(long ns) {
  long rest = (ns % NS + NS) % NS;
  return (struct timespec){(ns - rest) / NS, rest};
}

// The paths are links in /proc, which lead to the inodes themselves, even to symlinks and removed files.
int set_attributes(void) {
  char file[64], original[64];
  unsigned mode, user, group;
  long accessed, modified;
  while (scanf("%63s %63s %u %u %u %ld %ld", file, original, &mode, &user, &group, &accessed, &modified) == 7) {
    bool is_copy = strcmp(file, original);
    struct stat now;
    // A change of the owner clears the setuid bit and the capabilities, so it comes first.
    bool is_set = !stat(file, &now) && ((now.st_uid == user && now.st_gid == group) || !chown(file, user, group));
    if (is_copy) copy_flags(original, file);
    is_set = is_set && (!is_copy || copy_extended_attributes(original, file));
    is_set = is_set && (S_ISLNK(mode) || !chmod(file, mode));
    if (is_set && !utimensat(AT_FDCWD, file, (struct timespec[]){time_of(accessed), time_of(modified)}, 0)) continue;
    int error = errno;
    fprintf(stderr, "%s: %s\n", realpath(file, (char[PATH_MAX]){0}) ?: file, strerror(error));
    return 1;
  }
  return 0;
}
