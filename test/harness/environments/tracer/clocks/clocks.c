// Replies to each line with the wall clock and the monotonic clock, in milliseconds.
#include <stdio.h>
#include <time.h>

// Linked at a low address, it occupies the tracer's first choice.
char padding[4 << 20];

static long milliseconds(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int main(void) {
  while (getchar() != EOF) {
    nanosleep(&(struct timespec){0, 1000}, NULL);
    printf("%ld %ld\n", milliseconds(CLOCK_REALTIME), milliseconds(CLOCK_MONOTONIC));
    fflush(stdout);
  }
}
