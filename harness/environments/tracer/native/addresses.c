// Chooses where a program gets the code and the shared memory. The kernel cannot choose, because a program may look up
// its clock functions before its first call.
#include "tracer.h"

enum { CANDIDATES = 64, REGION_BYTES = CODE_BYTES + sizeof(struct shared) };

// Most linkers leave the first free. The others are beyond the heap of a program that is linked there, as Go's on
// arm64.
static long candidate(int index) { return index == 0 ? 0x100000L : 0x60000000L + index * 0x10000000L; }

static bool is_free(pid_t id, unsigned long from, unsigned long to) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/maps", id);
  FILE *file = fopen(path, "r");
  // If the file is hidden, mmap still refuses an address that is in use.
  if (!file) return true;
  bool overlaps = false;
  for (unsigned long start, end; !overlaps && fscanf(file, "%lx-%lx%*[^\n]", &start, &end) == 2;)
    overlaps = start < to && end > from;
  fclose(file);
  return !overlaps;
}

long free_address(pid_t id) {
  for (int index = 0; index < CANDIDATES; index++)
    if (is_free(id, index == 0 ? 0 : candidate(index), candidate(index) + REGION_BYTES)) return candidate(index);
  errno = ENOMEM;
  fail("a program has no free address for the tracer");
}

// New threads and children inherit the mapping, which they find by its first word.
long code_address(struct thread *thread) {
  for (int index = 0; index < CANDIDATES && !thread->code; index++)
    if (ptrace(PTRACE_PEEKDATA, thread->id, candidate(index), 0) == CODE_MAGIC) thread->code = candidate(index);
  if (!thread->code && is_stopped(thread->id)) fail("a process hides its memory, or has unmapped the tracer's");
  return thread->code;
}
