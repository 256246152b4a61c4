/* Usage: conductor LIBRARY DIRECTORY UID GID
 *
 * Creates the scratch directory with two FIFOs, prints a line, and serves requests in a child process. When its
 * standard input closes, however faultline has ended, it kills everything and removes the directory. */
#include "conductor.h"
#include <ftw.h>
#include <sys/eventfd.h>

World *world;
uid_t server_uid;
gid_t server_gid;

long checked(long result, const char *call) {
  if (result >= 0) return result;
  perror(call);
  _exit(1);
}

void move_fd(int from, int to) {
  CHECK(dup2(from, to));
  close(from);
}

static int remove_entry(const char *path, const struct stat *entry, int type, struct FTW *place) {
  remove(path);
  return 0;
}

static void open_fifos(void) {
  const char *directories[] = {"data", "undo", "segments"};
  CHECK(chdir(world->home));
  for (int i = 0; i < 3; i++) {
    CHECK(mkdir(directories[i], 0700));
    CHECK(chown(directories[i], server_uid, server_gid));
  }
  CHECK(mkfifo("requests", 0600));
  CHECK(mkfifo("replies", 0600));
  move_fd(CHECK(open("requests", O_RDWR)), STDIN_FILENO);
  int replies = CHECK(open("replies", O_RDWR));
  CHECK(write(STDOUT_FILENO, "ready\n", 6));
  move_fd(replies, STDOUT_FILENO);
}

int main(int count, char **arguments) {
  if (count != 5 || strlen(arguments[2]) >= sizeof world->home) return 64;
  server_uid = atol(arguments[3]);
  server_gid = atol(arguments[4]);
  /* Servers derive settings from this limit. */
  CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){MAX_FDS, MAX_FDS}));
  CHECK(setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}));
  close(CHECK(syscall(SYS_pidfd_open, getpid(), 0)));
  move_fd(CHECK(open(arguments[1], O_RDONLY)), LIBRARY_FD);
  move_fd(CHECK(eventfd(0, EFD_NONBLOCK)), PARKED_FD);
  move_fd(CHECK(memfd_create("world", 0)), WORLD_FD);
  CHECK(ftruncate(WORLD_FD, sizeof *world));
  world = (World *)CHECK((long)mmap(NULL, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED, WORLD_FD, 0));
  strcpy(world->home, arguments[2]);
  umask(022);
  CHECK(mkdir(world->home, 0711));
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_t child = fork();
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    open_fifos();
    serve();
    _exit(0);
  }
  /* A CI runner sends this to every process, and the cleanup must still happen. */
  signal(SIGTERM, SIG_IGN);
  if (child > 0) {
    struct pollfd ends[] = {{STDIN_FILENO, POLLIN, 0}, {syscall(SYS_pidfd_open, child, 0), POLLIN, 0}};
    poll(ends, 2, -1);
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
  }
  kill_server();
  /* The server can write to `world`, so the path is not taken from there. */
  nftw(arguments[2], remove_entry, 16, FTW_DEPTH | FTW_PHYS);
  return 0;
}
