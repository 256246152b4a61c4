// The flags S and D of chattr(1) make the changes of a file or directory synchronous. Node.js cannot read them.
#include "tracer.h"
#include <linux/fs.h>
#include <sys/ioctl.h>

bool has_sync_flag(const char *path) {
  int file = open(path, O_RDONLY | O_NONBLOCK), flags = 0;
  if (file < 0) return false;
  ioctl(file, FS_IOC_GETFLAGS, &flags);
  close(file);
  return flags & (FS_SYNC_FL | FS_DIRSYNC_FL);
}

// `tracer sync-flags PATH...` prints 1 for each path that has one of them, and 0 for the others.
int print_sync_flags(int count, char **paths) {
  for (int at = 0; at < count; at++) putchar(has_sync_flag(paths[at]) ? '1' : '0');
  return 0;
}
