// Learns of reads and writes from inotify, so that those of sockets need not stop the program. inotify does not name
// the process, so a use counts for each node that has opened the file for it.
#include "tracer.h"
#include <dirent.h>
#include <sys/inotify.h>

enum { MAX_WATCHES = 4096 };

int watch_queue = -1;

static struct watch {
  int id;
  long awaited; // the uses that have not happened yet
  struct event event;
  char *path;
} watches[MAX_WATCHES];
static int watch_count;

static struct watch *find_watch(int id) {
  for (int at = 0; at < watch_count; at++)
    if (watches[at].id == id) return &watches[at];
  return NULL;
}

static void remove_watch(struct watch *watch) {
  inotify_rm_watch(watch_queue, watch->id);
  free(watch->path);
  *watch = watches[--watch_count];
}

static void report_uses(struct watch *watch, long uses) {
  watch->event.flags = watch->awaited & uses;
  if (watch->event.flags) emit_use(watch->event, watch->path);
  watch->awaited &= ~uses;
}

void read_watches(void) {
  static char events[1 << 16] __attribute__((aligned(__alignof__(struct inotify_event))));
  for (ssize_t size; watch_queue >= 0 && (size = read(watch_queue, events, sizeof events)) > 0;)
    for (char *at = events; at < events + size;) {
      const struct inotify_event *event = (void *)at;
      at += sizeof *event + event->len;
      if (event->mask & IN_Q_OVERFLOW)
        for (int one = 0; one < watch_count; one++) report_uses(&watches[one], READS | CHANGES);
      struct watch *watch = find_watch(event->wd);
      if (!watch) continue;
      report_uses(watch, (event->mask & IN_ACCESS ? READS : 0) | (event->mask & IN_MODIFY ? CHANGES : 0));
      if (!watch->awaited || event->mask & IN_IGNORED) remove_watch(watch);
    }
}

// Where the kernel's limits allow no watch, opening a file counts as using it.
void watch_descriptor(pid_t id, int descriptor) {
  struct event event;
  char path[PATH_MAX];
  if (!describe_use(proc_path(id, "fd", descriptor), &event, path) || event.flags & OF_DIRECTORY) return;
  long flags = open_flags_of(id, descriptor), mode = flags & O_ACCMODE;
  if (flags & O_PATH) return;
  long uses = (mode == O_WRONLY ? 0 : READS) | (mode == O_RDONLY ? 0 : CHANGES);
  // The earlier events do not concern this descriptor.
  read_watches();
  int mask = IN_MASK_ADD | (uses & READS ? IN_ACCESS : 0) | (uses & CHANGES ? IN_MODIFY : 0);
  int added = watch_count < MAX_WATCHES ? inotify_add_watch(watch_queue, proc_path(id, "fd", descriptor), mask) : -1;
  if (added < 0) return report_uses(&(struct watch){.awaited = uses, .event = event, .path = path}, uses);
  struct watch *watch = find_watch(added);
  if (!watch) *(watch = &watches[watch_count++]) = (struct watch){.id = added, .event = event, .path = strdup(path)};
  watch->awaited |= uses;
}

static void watch_process(pid_t id) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fd", id);
  DIR *descriptors = opendir(path);
  if (!descriptors) return;
  for (struct dirent *entry; (entry = readdir(descriptors));)
    if (*entry->d_name != '.') watch_descriptor(id, atoi(entry->d_name));
  closedir(descriptors);
}

// Forgets the files that the program has closed.
void watch_open_files(void) {
  if (watch_queue < 0) watch_queue = inotify_init1(IN_NONBLOCK);
  read_watches();
  while (watch_count > 0) remove_watch(&watches[0]);
  for (int at = 0; at < thread_count; at++) {
    pid_t id = threads[at].id;
    if (id && (pid_t)status_field(id, "\nTgid:", 10) == id) watch_process(id);
  }
}
