import type { Application, ApplicationContext } from './application.ts';
import { LockTimers } from './lock-timers.ts';
import { Machine, type MachineOptions } from './machine.ts';
import { Watchers } from './watchers.ts';

/** Keys, transactions, sessions, locks, fenced resources and a change feed, as an application of the log. */
export const keyValue =
  (options: MachineOptions) =>
  ({ clock, answered, propose, reached }: ApplicationContext): Application => {
    const machine: Machine = new Machine(options, {
      answered,
      reached,
      lockChanged: (lock) => timers.changed(lock),
      feedChanged: (update) => watchers.feedChanged(update),
    });
    const timers = new LockTimers(clock, machine.locks, propose);
    const watchers = new Watchers(machine.feed, options.rules, clock);
    return {
      machine,
      overseer: timers,
      watchers,
      waitMsOf: (operation) => (operation.op === 'acquire' ? operation.waitMs : 0),
    };
  };
