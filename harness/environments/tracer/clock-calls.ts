/** The system calls that read a clock, or wait for one. */

import { onlyReads } from './new-boot.ts';
import type { CallFilter, Condition, Rule } from './protocol.ts';
import { type CallName, calls } from './system-calls.ts';

/** TIMER_ABSTIME and TFD_TIMER_ABSTIME. */
const isAbsolute = { argument: 1, mask: 1 };
/** LOCK_PI, WAIT_BITSET, WAIT_REQUEUE_PI and LOCK_PI2. */
const absoluteFutexWaits = [6, 9, 11, 13];
const FUTEX_WAIT = 0;
/** Not the clocks of CPU time. */
const isShiftedClock = { argument: 0, values: [0, 1, 4, 5, 6, 7, 11] };
/** SOL_SOCKET, and both versions of SO_RCVTIMEO and SO_SNDTIMEO. */
const isSocketTimeout = [
  { argument: 1, values: [1] },
  { argument: 2, values: [20, 21, 66, 67] },
];
const ITIMER_REAL = 0;

const isGiven = (argument: number): Condition[] => [{ argument }];
const isPositive = (argument: number): Condition[] => [{ argument }, { argument, mask: 0x80000000, values: [0] }];

const result = (name: CallName, when: Condition[] = []): Rule => ({ name, call: calls[name], action: 'result', when });
const filter = (name: CallName, when: Condition[] = []): CallFilter => ({ name, call: calls[name], when });

const readRules: readonly Rule[] = [
  { name: 'clock_gettime', call: calls.clock_gettime, action: 'read-clock', when: [isShiftedClock] },
  { name: 'gettimeofday', call: calls.gettimeofday, action: 'read-clock' },
  { name: 'time', call: calls.time, action: 'read-clock' },
  { name: 'adjtimex', call: calls.adjtimex, action: 'read-clock' },
  { name: 'clock_adjtime', call: calls.clock_adjtime, action: 'read-clock', when: [{ argument: 0, values: [0] }] },
];

/** Some of these calls take either a deadline or a duration. */
function deadlineRules(withDurations: boolean): Rule[] {
  const futexWaits = [...absoluteFutexWaits, ...(withDurations ? [FUTEX_WAIT] : [])];
  const isFutexWait = { argument: 1, mask: 0x7f, values: futexWaits };
  const when = withDurations ? [] : [isAbsolute];
  return [
    { name: 'futex', call: calls.futex, action: 'deadline', operand: 3, when: [isFutexWait, ...isGiven(3)] },
    { name: 'futex_waitv', call: calls.futex_waitv, action: 'deadline', operand: 3, when: isGiven(3) },
    { name: 'futex_wait', call: calls.futex_wait, action: 'deadline', operand: 4, when: isGiven(4) },
    {
      name: 'clock_nanosleep',
      call: calls.clock_nanosleep,
      action: 'deadline',
      operand: 2,
      when: [isShiftedClock, ...when],
    },
    { name: 'timer_settime', call: calls.timer_settime, action: 'deadline', operand: 2, isArray: true, when },
    { name: 'timerfd_settime', call: calls.timerfd_settime, action: 'deadline', operand: 2, isArray: true, when },
    { name: 'mq_timedsend', call: calls.mq_timedsend, action: 'deadline', operand: 4, when: isGiven(4) },
    { name: 'mq_timedreceive', call: calls.mq_timedreceive, action: 'deadline', operand: 4, when: isGiven(4) },
  ];
}

/** `native/waits.c` has the formats of the timeouts. */
const durationRules: readonly Rule[] = [
  { name: 'nanosleep', call: calls.nanosleep, action: 'timeout' },
  { name: 'poll', call: calls.poll, action: 'timeout', when: isPositive(2) },
  { name: 'ppoll', call: calls.ppoll, action: 'timeout', when: isGiven(2) },
  { name: 'select', call: calls.select, action: 'timeout', when: isGiven(4) },
  { name: 'pselect6', call: calls.pselect6, action: 'timeout', when: isGiven(4) },
  { name: 'epoll_wait', call: calls.epoll_wait, action: 'timeout', when: isPositive(3) },
  { name: 'epoll_pwait', call: calls.epoll_pwait, action: 'timeout', when: isPositive(3) },
  { name: 'epoll_pwait2', call: calls.epoll_pwait2, action: 'timeout', when: isGiven(3) },
  { name: 'sigtimedwait', call: calls.rt_sigtimedwait, action: 'timeout', when: isGiven(2) },
  { name: 'semtimedop', call: calls.semtimedop, action: 'timeout', when: isGiven(3) },
  { name: 'io_getevents', call: calls.io_getevents, action: 'timeout', when: isGiven(4) },
  { name: 'io_pgetevents', call: calls.io_pgetevents, action: 'timeout', when: isGiven(4) },
  { name: 'alarm', call: calls.alarm, action: 'timer' },
  {
    name: 'setitimer',
    call: calls.setitimer,
    action: 'timer',
    operand: 1,
    isArray: true,
    when: [{ argument: 0, values: [ITIMER_REAL] }],
  },
  { name: 'setsockopt', call: calls.setsockopt, action: 'timer', operand: 3, when: isSocketTimeout },
  result('getsockopt', isSocketTimeout),
  result('getitimer', [{ argument: 0, values: [ITIMER_REAL] }]),
  result('timer_gettime'),
  result('timerfd_gettime'),
  result('sysinfo'),
  result('times'),
];

const fileTimeRules = (['stat', 'lstat', 'fstat', 'newfstatat', 'statx'] as const).map((name) => result(name));

/** `drifting` clocks change their rate during the run, and `fast` ones may. */
export type ClockTracing = 'jumping' | 'drifting' | 'fast';

/** Tracing durations stops a program at nearly every wait. */
export const clockRules = (tracing: ClockTracing): Rule[] => [
  ...readRules,
  ...deadlineRules(tracing !== 'jumping'),
  ...(tracing === 'jumping' ? [] : durationRules),
  ...fileTimeRules,
];

/** A submission, and a wait for completions (IORING_ENTER_GETEVENTS) with a timeout (IORING_ENTER_EXT_ARG). */
const ringCalls = [
  filter('io_uring_enter', isGiven(1)),
  filter('io_uring_enter', [{ argument: 3, mask: 0x9, values: [0x9] }]),
];

/** These may reach a source that stays on real time. */
const realTimeCalls = [
  filter('open', onlyReads(1)),
  filter('openat', onlyReads(2)),
  ...(['openat2', 'utime', 'utimes', 'futimesat'] as const).map((name) => filter(name)),
];

/** The calls that `native/readings.c` inspects, whichever rule they have. */
export const inspectedCalls = (tracing: ClockTracing): CallFilter[] => [
  ...(tracing === 'jumping' ? [] : ringCalls),
  ...(tracing === 'fast' ? realTimeCalls : []),
  filter('utimensat'),
];
