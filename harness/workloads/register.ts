import type { Value } from '../../checkers/history/operation.ts';
import { linearizable } from '../../checkers/linearizability/checker.ts';
import { areConvergent, hasOwnDelete } from '../../system-under-test/contract/system.ts';
import { defined } from '../support/defined.ts';
import { conflictContests } from './conflict-contests.ts';
import { contestedRegisterChecks, winnerAssumptions } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import { withContests } from './generator/contests.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { type RegisterFeatures, registerContests, valueAfter } from './register-contests.ts';
import { registerSituations } from './situations/registers.ts';
import { paddingOf, valueBytesOption } from './value-bytes.ts';
import { areWeak, weakRegisterCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

/** Keys are few, so that clients contend, and short-lived, so that indeterminate operations do not accumulate. */
const activeKeys = 3;
const operationsPerKey = 150;

const withoutDeletes: RegisterFeatures = { cas: true, delete: false, compareAndDelete: false, recreate: false };

export const register: Workload = {
  name: 'register',
  summary:
    'read, write, compare-and-set and delete registers, with clients that race for each condition; linearizable per key',
  operations: ['read', 'write', 'cas'],
  traits: {
    exposesStaleLeader: true,
    isBasic: true,
    weakReadCheckers: weakRegisterCheckers,
    convergentChecks: contestedRegisterChecks,
  },
  assumptions: winnerAssumptions,
  optional: ['cas'],
  occasional: ['delete', 'compare-and-delete'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: loadWith(withoutDeletes),
  options: {
    keys: {
      summary: 'how many registers the steady load uses at a time',
      default: String(activeKeys),
      worthTrying: ['1'],
    },
    'value-bytes': valueBytesOption,
  },
  configured(options, system) {
    const { operations, reads, writes, reusesVersions } = system;
    const has = (name: string): boolean => Object.hasOwn(operations, name);
    // The checkers for stale reads take a missing key for one that was never written.
    const mayDelete = !areWeak(reads) && !hasOwnDelete(system);
    const features = {
      cas: has('cas'),
      delete: mayDelete && has('delete'),
      compareAndDelete: mayDelete && has('compare-and-delete'),
      recreate: !reusesVersions,
    };
    const active = Number(options.keys ?? activeKeys);
    const load = areConvergent(writes) ? loadWithConflicts(features, active) : loadWith(features, active);
    return { load, situations: registerSituations(features), ...paddingOf(options) };
  },
  situations: registerSituations({ cas: true, delete: true, compareAndDelete: true, recreate: true }),
  // Many systems acknowledge the delete of a missing key, but to the model, true means that the key existed.
  recordedResult: (f, result) => (f === 'delete' && result === true ? undefined : result),
  // Keys are so few that every node can read all of them.
  final: finalReads,
  checkers: () => [linearizable('kv', { vacuous: 'pass' })],
};

/**
 * Half of the clients only read. A write to an isolated leader hangs until it times out, whereas a read-only client
 * keeps sending requests and detects a leader that serves stale reads.
 */
const onlyReads = (worker: number, workers: number): boolean => worker >= workers / 2;

function loadWith(features: RegisterFeatures, active = activeKeys): Workload['load'] {
  return (series = '') => {
    const steady = steadyLoad(series, active);
    if (!features.cas && !features.delete && !features.compareAndDelete) return steady;
    return withContests(steady, {
      scripts: registerContests(`r${series}x`, features),
      backgroundRatio: 2,
      // Consecutive workers use different nodes. A race needs a reader only if there is just one writer.
      takesPart: (worker, workers) => worker < 2 || !onlyReads(worker, workers),
    });
  };
}

function loadWithConflicts({ cas }: RegisterFeatures, active: number): Workload['load'] {
  return (series = '', nodes = []) =>
    withContests(steadyLoad(series, active), {
      scripts: conflictContests(`r${series}x`, nodes, cas),
      backgroundRatio: 1,
    });
}

const steadyLoad = (series: string, active: number): Generator =>
  perKey({ active, operationsPerKey, start: (number) => registerKey(`r${series}${number}`, 1, null) });

/** `next` is the next value to write. `seen` is the register's last known value, so that some swaps succeed. */
function registerKey(key: string, next: number, seen: Value): Generator {
  return {
    next(context) {
      const worker = defined(context.free[0], 'a worker is free');
      const roll = context.random();
      if (onlyReads(worker, context.workers) || roll < 0.15) {
        return { kind: 'operation', worker, operation: { f: 'read', key }, rest: this };
      }
      const operation: ClientOperation =
        roll < 0.65 ? { f: 'write', key, value: next } : { f: 'cas', key, value: [seen, next] };
      return { kind: 'operation', worker, operation, rest: registerKey(key, next + 1, seen) };
    },
    update(completed) {
      if (completed.operation.key !== key) return this;
      const now = valueAfter(completed);
      // A swap cannot name several siblings.
      return now === undefined || Array.isArray(now) ? this : registerKey(key, next, now);
    },
  };
}
