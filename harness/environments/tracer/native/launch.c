// `tracer launch TRACER UID GID FILTER COMMAND...` becomes the command, which so keeps its pid, parent and exit status.
#include "tracer.h"
#include <grp.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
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

static void install_filter(struct sock_fprog program) {
  if (!syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program)) return;
  // This disables setuid programs, so it is done only where the kernel requires it.
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  require(!syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program), "seccomp");
}

static void stop_at_waits(void) {
  static struct sock_filter code[BPF_MAXINSNS] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr))};
  int count = 1;
  for (int call = 0; call < MAX_CALLS; call++) {
    if (!is_never_restarted(call)) continue;
    code[count++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1);
    code[count++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE | ONLY_NOTED);
  }
  code[count++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  install_filter((struct sock_fprog){count, code});
}

static void stop_at_rules(const char *hex) {
  static struct sock_filter code[BPF_MAXINSNS];
  size_t size = 0;
  while (size < sizeof code && sscanf(hex + 2 * size, "%2hhx", (unsigned char *)code + size) == 1) size++;
  install_filter((struct sock_fprog){size / sizeof *code, code});
}

int launch(char **arguments) {
  long user = atol(arguments[1]), group = atol(arguments[2]);
  char **command = arguments + 4;
  wait_until_traced(atoi(arguments[0]));
  // If both filters match, the stop has the data of the later one.
  if (forgets_interrupted_calls) stop_at_waits();
  stop_at_rules(arguments[3]);
  if (user >= 0) require(!setgroups(0, NULL) && !setgid(group) && !setuid(user), "cannot change the user");
  execvp(*command, command);
  require(errno == ENOENT, *command);
  fprintf(stderr, "program '%s' not found\n", *command);
  _exit(127);
}
