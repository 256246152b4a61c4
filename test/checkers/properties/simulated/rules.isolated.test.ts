import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { properties } from '../../../../checkers/properties/catalogue.ts';
import type { Random } from '../../linearizability/random.ts';
import { sweep } from '../../sweep.ts';
import { applicationSimulators } from './applications.ts';
import { collectionSimulators } from './collections.ts';
import { sessionSimulators } from './sessions.ts';
import { forSeeds, lines, type Simulator, verdictOf } from './simulator.ts';

const simulators = [...collectionSimulators, ...sessionSimulators, ...applicationSimulators];
const runs = sweep(16);

test('every property that --model can name has a simulator', () => {
  const simulated = simulators.map(({ name }) => name.split(' ')[0]);
  expect([...properties.keys()].filter((name) => !simulated.includes(name))).toEqual([]);
});

/** Runs `holds` on executions of which about half have a defect, and requires that both verdicts occur. */
function forExecutions(
  simulator: Simulator,
  holds: (events: readonly HistoryEvent[], kind: string, random: Random) => void,
) {
  const kinds = new Set<string>();
  forSeeds(runs, (random) => {
    const scenario = random.chance(0.5)
      ? { defect: random.pick(simulator.defects), complete: true }
      : { complete: random.chance(0.7) };
    let { events, conclusive } = simulator.run(random, scenario);
    while (!conclusive && 'defect' in scenario) ({ events, conclusive } = simulator.run(random, scenario));
    const { kind } = verdictOf(simulator, events);
    kinds.add(kind);
    holds(events, kind, random);
  });
  expect([...kinds]).toEqual(expect.arrayContaining(['pass', 'violation']));
}

function expectKind(simulator: Simulator, events: readonly HistoryEvent[], kinds: readonly string[]): void {
  const numbered = events.map((event, index) => ({ ...event, index }));
  const verdict = verdictOf(simulator, numbered);
  if (!kinds.includes(verdict.kind))
    expect.fail(`expected ${kinds}, got ${JSON.stringify(verdict)}\n${lines(numbered)}`);
}

/** Inserts a whole operation before position `at`. */
function withOperation(
  events: readonly HistoryEvent[],
  at: number,
  type: HistoryEvent['type'],
  fields: Partial<HistoryEvent>,
): HistoryEvent[] {
  const common = {
    index: 0,
    time: events[at - 1]?.time ?? 0,
    process: 100_000 + events.length,
    f: 'defragment',
    ...fields,
  };
  return events.toSpliced(at, 0, { ...common, type: 'invoke' }, { ...common, type });
}

const notPassing = (kind: string) => [kind === 'violation' ? kind : 'undecided'];

describe.each(simulators.map((simulator) => [simulator.name, simulator] as const))('%s', (_, simulator) => {
  test('renaming keys and processes keeps the verdict', () =>
    forExecutions(simulator, (events, kind) => {
      const renamed = events.map(({ process, key, ...rest }) => ({
        ...rest,
        process: typeof process === 'number' ? 1_000_000 - process : process,
        ...(key === undefined ? {} : { key: simulator.keys === 'in-values' ? key : `key ${JSON.stringify(key)}` }),
      }));
      expectKind(simulator, renamed, [kind]);
    }));

  test('an unknown operation that failed, or started after the end, hides no violation and prevents a pass', () =>
    forExecutions(simulator, (events, kind, random) => {
      expectKind(simulator, withOperation(events, random.below(events.length + 1), 'fail', {}), notPassing(kind));
      expectKind(simulator, withOperation(events, events.length, random.pick(['ok', 'info']), {}), notPassing(kind));
    }));

  test('an unknown operation anywhere leaves a correct history undecided', () =>
    forSeeds(runs, (random) => {
      const { events } = simulator.run(random, { complete: true });
      const { key } = random.pick(events);
      const keyed = key === undefined ? {} : { key };
      expectKind(simulator, withOperation(events, random.below(events.length + 1), 'ok', keyed), ['undecided']);
    }));

  if (simulator.keys !== 'independent') return;

  test('the order of the keys does not matter', () =>
    forExecutions(simulator, (events, kind) => {
      const keys = [...new Set(events.map(({ key }) => JSON.stringify(key)))].reverse();
      // Keys are numbered by their first operation; a failed copy of it changes that order and nothing else.
      const firsts = keys.map((name) => events.find(({ key }) => JSON.stringify(key) === name)!);
      const failed = firsts.flatMap((first) => withOperation([], 0, 'fail', { ...first, time: 0, process: 99_999 }));
      expectKind(simulator, [...failed, ...events], [kind]);
    }));

  test('a violation is reported whatever happens on another key', () =>
    forExecutions(simulator, (events, kind, random) => {
      if (kind !== 'violation') return;
      const names = [...simulator.checker().operations!, 'defragment'];
      let noisy = [...events];
      for (let count = 1 + random.below(6); count > 0; count--) {
        const value = random.pick([null, 1, 1, 'text', [1], { a: 1 }, 1e300]);
        const at = random.pick([0, random.below(noisy.length + 1)]);
        noisy = withOperation(noisy, at, random.pick(['ok', 'ok', 'info']), {
          f: random.pick(names),
          key: 'other',
          value,
        });
      }
      expectKind(simulator, noisy, ['violation']);
    }));
});

test.each([
  ['set-full', 'add'],
  ['set-full linearizable', 'add'],
  ['broadcast', 'broadcast'],
  ['pn-counter', 'add'],
  ['counter-bounds', 'add'],
  ['total-queue', 'enqueue'],
  ['queue', 'enqueue'],
  ['log', 'produce'],
])('%s: a key that was written and never read prevents a pass', (name, f) => {
  const simulator = simulators.find((one) => one.name === name)!;
  forExecutions(simulator, (events, kind, random) => {
    const written = withOperation(events, random.below(events.length + 1), random.pick(['ok', 'info']), {
      f,
      key: 'unread',
      value: 1,
    });
    expectKind(simulator, written, notPassing(kind));
  });
});
