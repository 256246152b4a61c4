// Takes an intercepted call through its gate, the lock, its entry and its exit.
#include "tracer.h"

enum { LOCK_CHECK_NS = 200 * 1000, LOCK_PATIENCE_NS = 20 * MILLION, STALL_NS = NS };

// Calls that change files run one at a time, so their events have the true order, positions and previous bytes.
static struct thread *lock_holder;
// Since when other threads have waited for the holder's call to return, or 0.
static long contended_since_ns;
static bool is_stall_reported;

static const struct rule *rule_of(const struct thread *thread) {
  return &rules[(unsigned long)thread->saved.call % MAX_CALLS];
}

void return_from_call(struct thread *thread, long result) {
  thread->saved.call = -1;
  thread->saved.result = result;
  set_registers(thread, &thread->saved);
  resume(thread, RUNNING, 0);
}

static void change_register(struct thread *thread, long index, long value) {
  struct registers changed = thread->saved;
  changed.arguments[index] = value;
  set_registers(thread, &changed);
  thread->has_changed_registers = true;
}

void set_argument(struct thread *thread, long index, long value) {
  change_register(thread, index, value);
  resume(thread, IN_CALL, 0);
}

// An array of iovec ends with the part that contains the limit. That part's length is restored at the exit.
static void shorten(struct thread *thread, long index, size_t limit) {
  if (!rule_of(thread)->is_array) return change_register(thread, index, limit);
  for (size_t at = 0; at < thread->saved.arguments[2]; at++) {
    long address = (long)&((struct iovec *)thread->saved.arguments[1])[at].iov_len;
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

void substitute_call(struct thread *thread, long call, const long arguments[6]) {
  struct registers changed = thread->saved;
  set_call(&changed, call, arguments);
  set_registers(thread, &changed);
  resume(thread, IN_CALL, 0);
}

// Returns the address of the copy in the program.
long fill_slot(struct thread *thread, const void *slot) {
  char *own = memcpy(shared->slots[thread - threads], slot, SLOT_BYTES);
  long address = code_address(thread) + CODE_BYTES + (own - (char *)shared);
  if (!shares_memory()) write_memory(thread->id, address, slot, SLOT_BYTES);
  return address;
}

void replace_argument(struct thread *thread, long index, const void *slot) {
  set_argument(thread, index, fill_slot(thread, slot));
}

// The kernel names a socket's protocol in an extended attribute, as in "TCP", "UDPv6" or "UNIX-STREAM".
static void gate_socket(struct thread *thread, const struct rule *rule, bool needs_gate) {
  char path[64], protocol[64] = "";
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->id, (int)thread->saved.arguments[0]);
  if (needs_gate) getxattr(path, "system.sockprotoname", protocol, sizeof protocol - 1);
  bool has_connections = strstr(protocol, "TCP") || strstr(protocol, "UNIX");
  if (strstr(protocol, "UDP") || (rule->action == SOCKET && has_connections)) {
    thread->state = AT_GATE;
    emit(event_of(thread, GATE), protocol, NULL);
  } else resume(thread, RUNNING, 0);
}

static void advance(struct thread *thread, bool is_past_gate) {
  const struct rule *rule = rule_of(thread);
  char path[PATH_MAX];
  bool needs_gate = rule->is_gated && !is_past_gate;
  if (rule->action == DEADLINE) translate_deadline(thread, rule);
  else if (rule->action == TIMEOUT) scale_timeout(thread);
  else if (rule->action == TIMER) stretch_timer(thread, rule);
  else if (rule->action == READ_CLOCK) answer_clock_call(thread);
  else if (rule->action == RESULT) read_result(thread);
  else if (rule->action == PEER_NAME) translate_peer_name(thread);
  else if (rule->action == SOCKET || rule->action == DATAGRAM) gate_socket(thread, rule, needs_gate);
  else if ((rule->action == PASS && !needs_gate) || !is_reported(thread, rule, path))
    resume(thread, thread->has_changed_registers ? IN_CALL : RUNNING, 0);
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
  contended_since_ns = 0;
  for (int step = 1; step <= thread_count && !lock_holder; step++) {
    struct thread *next = &threads[(thread - threads + step) % thread_count];
    if (next->state == QUEUED) advance(next, true);
  }
}

static bool is_contended(void) {
  if (!lock_holder || lock_holder->state != IN_CALL) return false;
  for (int at = 0; at < thread_count; at++)
    if (threads[at].state == QUEUED) return true;
  return false;
}

// How long the call may sleep with the lock. A copy sleeps until its pipe has data, and an open until a lease is
// released.
static long patience_ns(long call) {
  if (call == SYS_splice || call == SYS_sendfile) return 0;
  bool opens = call == SYS_open || call == SYS_openat || call == SYS_openat2 || call == SYS_creat;
  return opens || call == SYS_truncate ? LOCK_PATIENCE_NS : ENDLESS;
}

// A holder that sleeps may be waiting for a queued thread. It is interrupted, and the kernel restarts its call, which
// then queues for the lock again. Returns the time until the next check.
long watch_lock(void) {
  if (!is_contended()) return ENDLESS;
  long now_ns = real_ns(CLOCK_MONOTONIC), patience = patience_ns(lock_holder->saved.call);
  if (!contended_since_ns) contended_since_ns = now_ns;
  long waited_ns = now_ns - contended_since_ns;
  if (waited_ns >= patience && is_asleep(lock_holder->id)) force_interruption(lock_holder);
  if (waited_ns >= STALL_NS && !is_stall_reported) {
    emit(event_of(lock_holder, STALL), "", NULL);
    is_stall_reported = true;
  }
  return patience == 0 && waited_ns < LOCK_PATIENCE_NS ? LOCK_CHECK_NS : LOCK_PATIENCE_NS;
}

static void finish(struct thread *thread) {
  resume(thread, RUNNING, 0);
  unlock(thread);
}

void on_entry(struct thread *thread) {
  thread->waits_at_exit = thread->has_changed_registers = false;
  thread->cut_length_address = 0;
  thread->entered_ns = real_ns(CLOCK_MONOTONIC);
  if (!get_registers(thread, &thread->saved)) return;
  // The harness counts each call at its gate once.
  bool is_restart = thread->has_yielded_lock;
  thread->has_yielded_lock = false;
  detect_real_time(thread);
  long file_times = real_file_times(thread);
  if (file_times) change_register(thread, 2, file_times);
  if (report_use(thread)) resume(thread, RUNNING, 0);
  else if (!answer_boot_id_call(thread)) advance(thread, is_restart);
}

static void complete_call(struct thread *thread, long result) {
  // An interrupted wait must start again from the program's own arguments, not from the replaced ones.
  result = thread->complete(thread, result == -ERESTART_RESTARTBLOCK ? -ERESTARTNOHAND : result);
  thread->complete = NULL;
  thread->has_changed_registers = false;
  thread->saved.result = result;
  set_registers(thread, &thread->saved);
  if (thread->state != HELD) resume(thread, RUNNING, 0);
}

void on_exit_of_call(struct thread *thread) {
  struct registers registers;
  if (!get_registers(thread, &registers)) return;
  long result = registers.result;
  if (thread->complete) return complete_call(thread, result);
  thread->has_yielded_lock = thread == lock_holder && result == -ERESTARTSYS;
  enum action action = rule_of(thread)->action;
  bool reports_exit = !thread->has_changed_registers || action == WRITE || action == CHANGE;
  if (thread->cut_length_address)
    write_memory(thread->id, thread->cut_length_address, &thread->cut_length, sizeof thread->cut_length);
  if (thread->has_changed_registers) {
    // An interrupted wait must start again from the program's own deadline, not from the translated one.
    thread->saved.result = result == -ERESTART_RESTARTBLOCK ? -ERESTARTNOHAND : result;
    set_registers(thread, &thread->saved);
    thread->has_changed_registers = false;
  }
  if (reports_exit) {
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
  if (thread->state == AT_EXIT && reply->type == RETURN) {
    thread->saved.result = reply->values[0];
    set_registers(thread, &thread->saved);
  }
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
