// `tracer descriptions PID FD ...` prints, for each descriptor, the index of the first one with the same open file
// description. Where kcmp(2) is not available, they all count as different.
#include "tracer.h"
#include <linux/kcmp.h>

int print_descriptions(int count, char **words) {
  for (int one = 0; one + 1 < count; one += 2) {
    int first = 0;
    while (first < one && syscall(SYS_kcmp, atol(words[first]), atol(words[one]), KCMP_FILE, atol(words[first + 1]),
                                  atol(words[one + 1])))
      first += 2;
    printf("%d\n", first / 2);
  }
  return 0;
}
