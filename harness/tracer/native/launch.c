// `tracer launch TRACER UID GID FILTER COMMAND...` becomes the command, which so keeps its pid, parent and exit status.
#include "tracer.h"
#include <grp.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

static void require(bool holds, const char *what) {
  if (holds) return;
  fprintf(stderr, "faultline's tracer: %s: %s\n", what, strerror(errno));
  _exit(126);
}

static void wait_until_traced(pid_t tracer) {
  sigset_t reply, before;
  sigemptyset(&reply);
  sigaddset(&reply, SIGUSR1);
  sigprocmask(SIG_BLOCK, &reply, &before);
  // Yama otherwise allows only ancestors to trace. Without Yama, the call fails and is not needed.
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0);
  require(tracer > 0 && !kill(tracer, SIGUSR1), "cannot reach the tracer");
  while (sigtimedwait(&reply, NULL, &(struct timespec){10, 0}) < 0) require(errno == EINTR, "not attached");
  sigprocmask(SIG_SETMASK, &before, NULL);
}

static void install_filter(const char *hex) {
  static struct sock_filter code[BPF_MAXINSNS];
  size_t size = 0;
  while (size < sizeof code && sscanf(hex + 2 * size, "%2hhx", (unsigned char *)code + size) == 1) size++;
  struct sock_fprog program = {size / sizeof *code, code};
  if (!syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program)) return;
  // This disables setuid programs, so it is done only where the kernel requires it.
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  require(!syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program), "seccomp");
}

int launch(char **arguments) {
  long user = atol(arguments[1]), group = atol(arguments[2]);
  char **command = arguments + 4;
  wait_until_traced(atoi(arguments[0]));
  install_filter(arguments[3]);
  if (user >= 0) require(!setgroups(0, NULL) && !setgid(group) && !setuid(user), "cannot change the user");
  execvp(*command, command);
  require(errno == ENOENT, *command);
  fprintf(stderr, "program '%s' not found\n", *command);
  _exit(127);
}
