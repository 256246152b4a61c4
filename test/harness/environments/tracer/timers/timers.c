// Like the other programs here: waits in several ways at once, and prints REQUESTED:ELAPSED in the order of the ends.
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void wait_for_timer(long seconds) {
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {seconds, 0}}, NULL);
  poll(&(struct pollfd){timer, POLLIN, 0}, 1, -1);
}

static void wait_for_deadline(long seconds) {
  sem_t semaphore;
  struct timespec deadline;
  sem_init(&semaphore, 0, 0);
  clock_gettime(CLOCK_REALTIME, &deadline);
  deadline.tv_sec += seconds;
  sem_timedwait(&semaphore, &deadline);
}

static void *run(void *argument) {
  long seconds = (long)argument;
  double start = now();
  if (seconds == 3) wait_for_timer(seconds);
  else if (seconds == 9) wait_for_deadline(seconds);
  else sleep(seconds);
  dprintf(1, "%ld:%f\n", seconds, now() - start);
  return NULL;
}

int main(void) {
  pthread_t thread;
  for (long seconds = 3; seconds <= 15; seconds += 6) pthread_create(&thread, NULL, run, (void *)seconds);
  pause();
}
