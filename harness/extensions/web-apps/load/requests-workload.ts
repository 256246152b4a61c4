/** The load of an ordinary application: the `requests` of its system file. */

import { invariants } from '../../../../checkers/properties/applications/invariants.ts';
import type {
  Application,
  DeclaredRequest,
  RequestChoice,
} from '../../../../system-under-test/contract/application.ts';
import { isAnswered } from '../../../../system-under-test/contract/client-errors.ts';
import type { JudgedWorkload } from '../../../run/verdict/recorded-run.ts';
import { defined } from '../../../support/defined.ts';
import { integer, type Random } from '../../../support/random.ts';
import { nsPerMs } from '../../../support/time.ts';
import { list } from '../../../workloads/generator/combinators.ts';
import type { ClientOperation, Completed, Generator, Next } from '../../../workloads/generator/generator.ts';
import { postponedWork } from '../../../workloads/job-queue.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { requestCoverage } from './request-coverage.ts';

export const requestsWorkload: JudgedWorkload = {
  name: 'requests',
  summary: "an application's own requests, checked by its invariants",
  operations: [],
  assumptions: ({ application }) =>
    application?.invariants.some(({ withinMs }) => withinMs !== undefined)
      ? { absentFaults: { clock: postponedWork } }
      : {},
  object: 'request',
  clients: 'in-process',
  roaming: true,
  sessions: false,
  attempts: 1,
  timeoutMs: 5000,
  finalIsLoad: true,
  load: () => list([]),
  final: () => list([]),
  checkers: () => [invariants()],
  traits: { coverage: requestCoverage },
  fromSystem: ({ application }) => application && withRequestsOf(application),
};

export const withRequestsOf = ({ requests }: Application): Workload => ({
  ...requestsWorkload,
  operations: requests.map(({ name }) => name),
  load: () => load({ requests, succeeded: [], due: [] }),
  final: (nodes) =>
    untilAnswered(nodes.flatMap((node) => requests.map(({ name: f }) => ({ f, node, tries: 0, dueNs: 0 })))),
});

/** Two requests rarely meet by chance, so this share of them starts together with another one on the same data. */
const pairChance = 0.25;

interface LoadState {
  readonly requests: readonly DeclaredRequest[];
  readonly succeeded: readonly string[];
  /** Retries, and the second request of a pair. */
  readonly due: readonly ClientOperation[];
}

const newSeed = (random: Random): number => integer(random, 0, 2 ** 32) * 2 ** 20 + integer(random, 0, 2 ** 20);

function load(state: LoadState): Generator {
  const { requests, succeeded, due } = state;
  return {
    next({ free, random }): Next {
      const step = { kind: 'operation', worker: defined(free[0], 'a worker is free') } as const;
      const [first, ...later] = due;
      if (first !== undefined) return { ...step, operation: first, rest: load({ ...state, due: later }) };
      const possible = requests.filter(({ needs }) => needs.every((name) => succeeded.includes(name)));
      const f = choose(random, possible);
      const seed = newSeed(random);
      if (free.length < 2 || random() >= pairChance) return { ...step, operation: { f, value: { seed } }, rest: this };
      const second = {
        f: random() < 0.5 ? f : choose(random, possible),
        value: { seed: newSeed(random), group: seed },
      };
      return {
        ...step,
        operation: { f, value: { seed, group: seed } },
        isPaired: true,
        rest: load({ ...state, due: [second] }),
      };
    },
    update(completed: Completed) {
      const { f, value } = completed.operation;
      if (completed.type === 'ok')
        return succeeded.includes(f) ? this : load({ ...state, succeeded: [...succeeded, f] });
      const { retry = 0, ...choice } = value as RequestChoice;
      if (
        isAnswered(completed) ||
        retry >=
          defined(
            requests.find(({ name }) => name === f),
            'each operation is a declared request',
          ).retries
      )
        return this;
      return load({ ...state, due: [...due, { f, value: { ...choice, retry: retry + 1 } }] });
    },
  };
}

function choose(random: Random, requests: readonly DeclaredRequest[]): string {
  let left = random() * requests.reduce((sum, { weight }) => sum + weight, 0);
  for (const { name, weight } of requests) {
    left -= weight;
    if (left < 0) return name;
  }
  return defined(requests.at(-1), 'the system has requests').name;
}

interface Unanswered {
  readonly f: string;
  readonly node: string;
  readonly tries: number;
  /** Infinite while it is in flight. */
  readonly dueNs: number;
  readonly startedNs?: number;
}

const maxFinalTries = 40;
const finalRestMs = 250;

/** Sends each kind of request to each node until it is answered, which shows that the application has recovered. */
function untilAnswered(open: readonly Unanswered[]): Generator {
  return {
    next({ free, nowNs, random }): Next {
      if (open.length === 0) return { kind: 'done' };
      const one = open.find(({ dueNs }) => dueNs <= nowNs);
      if (one === undefined) {
        const untilNs = Math.min(...open.map(({ dueNs }) => dueNs));
        return { kind: 'wait', rest: this, ...(Number.isFinite(untilNs) && { untilNs }) };
      }
      const sent = { ...one, tries: one.tries + 1, dueNs: Number.POSITIVE_INFINITY, startedNs: nowNs };
      const operation = { f: one.f, node: one.node, value: { seed: newSeed(random) } };
      return {
        kind: 'operation',
        worker: defined(free[0], 'a worker is free'),
        operation,
        rest: untilAnswered(open.with(open.indexOf(one), sent)),
      };
    },
    update(completed) {
      const { f, node } = completed.operation;
      return untilAnswered(
        open.flatMap((one) => {
          if (one.f !== f || one.node !== node) return [one];
          const isOver = isAnswered(completed) || one.tries >= maxFinalTries;
          return isOver
            ? []
            : [
                {
                  ...one,
                  dueNs: defined(one.startedNs, 'a request that completes has started') + finalRestMs * nsPerMs,
                },
              ];
        }),
      );
    },
  };
}
