// Takes an intercepted call through its gate, the lock, its entry and its exit.
#include "tracer.h"

// From the kernel's linux/errno.h. A tracer sees them at the exit of an interrupted call.
enum { ERESTARTNOHAND = 514, ERESTART_RESTARTBLOCK = 516 };

// Calls that change files run one at a time, so their events have the true order, positions and previous bytes.
static struct thread *lock_holder;

unsigned long long *argument(struct user_regs_struct *r, long index) {
  unsigned long long *all[] = {&r->rdi, &r->rsi, &r->rdx, &r->r10, &r->r8, &r->r9};
  return all[index];
}

static const struct rule *rule_of(const struct thread *thread) { return &rules[thread->saved.orig_rax % MAX_CALLS]; }

void return_from_call(struct thread *thread, long result) {
  thread->saved.orig_rax = -1;
  thread->saved.rax = result;
  ptrace(PTRACE_SETREGS, thread->id, 0, &thread->saved);
  resume(thread, RUNNING, 0);
}

static void change_register(struct thread *thread, long index, long value) {
  struct user_regs_struct changed = thread->saved;
  *argument(&changed, index) = value;
  ptrace(PTRACE_SETREGS, thread->id, 0, &changed);
  thread->has_changed_registers = true;
}

static void set_argument(struct thread *thread, long index, long value) {
  change_register(thread, index, value);
  resume(thread, IN_CALL, 0);
}

// An array of iovec ends with the part that contains the limit. That part's length is restored at the exit.
static void shorten(struct thread *thread, long index, size_t limit) {
  if (!rule_of(thread)->is_array) return change_register(thread, index, limit);
  for (size_t at = 0; at < thread->saved.rdx; at++) {
    long address = (long)&((struct iovec *)thread->saved.rsi)[at].iov_len;
    size_t length;
    if (!read_memory(thread->id, address, &length, sizeof length)) return;
    if (length >= limit) {
      thread->cut_length_address = address;
      thread->cut_length = length;
      write_memory(thread->id, address, &limit, sizeof limit);
      return change_register(thread, index, at + 1);
    }
    limit -= length;
  }
}

void replace_argument(struct thread *thread, long index, const void *slot) {
  char *own = memcpy(shared->slots[thread - threads], slot, SLOT_BYTES);
  long address = SHARED_ADDRESS + (own - (char *)shared);
  if (!shares_memory()) write_memory(thread->id, address, slot, SLOT_BYTES);
  set_argument(thread, index, address);
}

// The kernel names a socket's protocol in an extended attribute, as in "TCP" or "UDPv6".
static void gate_socket(struct thread *thread, const struct rule *rule, bool needs_gate) {
  char path[64], protocol[64] = "";
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->id, (int)thread->saved.rdi);
  if (needs_gate) getxattr(path, "system.sockprotoname", protocol, sizeof protocol - 1);
  if (strstr(protocol, "UDP") || (rule->action == SOCKET && strstr(protocol, "TCP"))) {
    thread->state = AT_GATE;
    emit(event_of(thread, GATE), protocol, NULL);
  } else resume(thread, RUNNING, 0);
}

static void advance(struct thread *thread, bool is_past_gate) {
  const struct rule *rule = rule_of(thread);
  char path[PATH_MAX];
  bool needs_gate = rule->is_gated && !is_past_gate;
  if (rule->action == DEADLINE) translate_deadline(thread, rule);
  else if (rule->action == READ_CLOCK) answer_clock_call(thread);
  else if (rule->action == SOCKET || rule->action == DATAGRAM) gate_socket(thread, rule, needs_gate);
  else if ((rule->action == PASS && !needs_gate) || !is_in_directory(thread, rule, path)) resume(thread, RUNNING, 0);
  else if (needs_gate) {
    thread->state = AT_GATE;
    emit_call(thread, rule, GATE, path);
  } else if (rule->action != SYNC && lock_holder) thread->state = QUEUED;
  else {
    if (rule->action != SYNC) lock_holder = thread;
    emit_call(thread, rule, ENTER, path);
    if (rule->action == CHANGE) thread->state = AT_ENTRY;
    else resume(thread, IN_CALL, 0);
  }
}

// The next holder is the next queued thread in the table, so that none starves.
void unlock(struct thread *thread) {
  if (lock_holder != thread) return;
  lock_holder = NULL;
  for (int step = 1; step <= thread_count && !lock_holder; step++) {
    struct thread *next = &threads[(thread - threads + step) % thread_count];
    if (next->state == QUEUED) advance(next, true);
  }
}

static void finish(struct thread *thread) {
  resume(thread, RUNNING, 0);
  unlock(thread);
}

void on_entry(struct thread *thread) {
  thread->waits_at_exit = thread->has_changed_registers = false;
  thread->cut_length_address = 0;
  thread->entered_ns = real_ns(CLOCK_MONOTONIC);
  if (!ptrace(PTRACE_GETREGS, thread->id, 0, &thread->saved)) advance(thread, false);
}

void on_exit_of_call(struct thread *thread) {
  struct user_regs_struct registers;
  if (ptrace(PTRACE_GETREGS, thread->id, 0, &registers)) return;
  long result = registers.rax;
  enum action action = rule_of(thread)->action;
  bool is_reported = !thread->has_changed_registers || action == WRITE || action == CHANGE;
  if (thread->cut_length_address)
    write_memory(thread->id, thread->cut_length_address, &thread->cut_length, sizeof thread->cut_length);
  if (thread->has_changed_registers) {
    // An interrupted wait must start again from the program's own deadline, not from the translated one.
    thread->saved.rax = result == -ERESTART_RESTARTBLOCK ? -ERESTARTNOHAND : result;
    ptrace(PTRACE_SETREGS, thread->id, 0, &thread->saved);
    thread->has_changed_registers = false;
  }
  if (is_reported) {
    struct event event = event_of(thread, EXIT);
    event.result = result;
    emit(event, "", NULL);
  }
  if (action == CHANGE) thread->state = AT_EXIT;
  else if (thread->waits_at_exit) {
    // Only the sync of this write is left, during which other threads may change files.
    thread->state = AT_EXIT;
    fflush(stdout);
    unlock(thread);
  } else finish(thread);
}

void on_reply(struct thread *thread, const struct command *reply) {
  if (thread->state == AT_EXIT && reply->type == RETURN)
    ptrace(PTRACE_POKEUSER, thread->id, offsetof(struct user, regs.rax), reply->values[0]);
  bool needs_exit = reply->type == PROCEED || thread->has_changed_registers;
  if (thread->state == AT_ENTRY && needs_exit) resume(thread, IN_CALL, 0);
  else if (thread->state == AT_ENTRY || thread->state == AT_EXIT) finish(thread);
  else if (thread->state != AT_GATE) return;
  else if (reply->type == RETURN) return_from_call(thread, reply->values[0]);
  else if (reply->type == REPLACE) replace_argument(thread, reply->values[0], &reply->values[1]);
  else if (reply->type == SET_ARGUMENT) set_argument(thread, reply->values[0], reply->values[1]);
  else {
    thread->waits_at_exit = reply->values[0];
    if (reply->type == SHORTEN) shorten(thread, reply->values[1], reply->values[2]);
    advance(thread, true);
  }
}
