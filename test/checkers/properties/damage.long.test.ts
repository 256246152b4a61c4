import { expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { notesOf } from '../../../checkers/framework/notes.ts';
import { standalone } from '../../../checkers/framework/property.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { pass } from '../../../checkers/verdict.ts';
import { nightlyOr } from '../../support/nightly.ts';
import { Random } from '../linearizability/random.ts';
import { sweep } from '../sweep.ts';
import { unlimited } from './check-helpers.ts';
import { type Damage, Damages } from './damage.ts';
import { applicationSimulators } from './simulated/applications.ts';
import { collectionSimulators } from './simulated/collections.ts';
import { modelSubjects, type Subject } from './simulated/models.ts';
import { sessionSimulators } from './simulated/sessions.ts';
import { lines } from './simulated/simulator.ts';

const histories = sweep(nightlyOr(10, 4));

const subjects: readonly Subject[] = [
  ...[...collectionSimulators, ...sessionSimulators, ...applicationSimulators].map(
    (simulator): Subject => ({
      name: simulator.name,
      checker: () => standalone(simulator.checker()),
      history: (random) => simulator.run(random, { defect: random.pick(simulator.defects), complete: true }).events,
    }),
  ),
  ...modelSubjects,
];

/**
 * The places where a checker accepts data of any type, such as the value of a register. Another type there is not damage,
 * but the well-formed history of a client that wrote other data.
 */
const opaque: readonly (readonly [checkers: RegExp, places: RegExp])[] = [
  [/^idempotency$/, /^idempotent-request value/],
  [/^linearizable (cas-register|kv)$/, /^(read|write) value|^cas value\[/],
  [/ multi-register$/, /^txn value\[\]\[2\]/],
  [/^linearizable (owner|fenced)-mutex$/, /\.owner$/],
  // The key of a micro-operation.
  [/ multi-register$| on lists$|^list-append$|^rw-register$/, /^txn value\[\]\[1\]/],
];

function outcomeOf({ checker }: Subject, events: readonly HistoryEvent[]) {
  const read = readHistory(lines(events));
  if (read.kind === 'malformed') return { verdict: { kind: 'rejected' } as const, warnings: [] as string[] };
  const { verdict, details } = checker().check(read.history, unlimited);
  return { verdict, warnings: [...notesOf(details), ...read.warnings.map(({ what }) => what)] };
}

function checkDamaged(subject: Subject, count: number) {
  const damaged = { histories: 0, misspelled: 0, retyped: 0, failed: 0 };
  const outcomes = { violation: 0, undecided: 0, rejected: 0, warned: 0, excused: 0, silent: 0 };
  const silent: Damage[] = [];
  const isOpaque = (place: string): boolean =>
    opaque.some(([checkers, places]) => checkers.test(subject.name) && places.test(place));
  for (let seed = 1; damaged.histories < count && seed <= 100 * count; seed++) {
    const random = new Random(seed);
    const events = subject.history(random);
    const intact = outcomeOf(subject, events);
    if (intact.verdict.kind !== 'violation') continue;
    const damages = new Damages(events, intact.verdict.operations, random);
    const drawn = [1, 2]
      .flatMap(() => [damages.misspelled(), damages.retyped(isOpaque), damages.failed()])
      .filter((damage) => damage !== undefined);
    if (drawn.length > 0) damaged.histories++;
    for (const damage of drawn) {
      expect(lines(damage.events) === lines(events), `no effect: ${damage.description}`).toBe(false);
      damaged[damage.kind]++;
      const { verdict, warnings } = outcomeOf(subject, damage.events);
      // A warning that the intact history also has does not reveal the damage.
      const isWarned = warnings.some((warning) => !intact.warnings.includes(warning));
      const outcome =
        verdict.kind !== 'pass' ? verdict.kind : isWarned ? 'warned' : damage.isExcused ? 'excused' : 'silent';
      outcomes[outcome]++;
      if (outcome === 'silent') silent.push(damage);
    }
  }
  return { damaged, outcomes, silent };
}

test.each(subjects.map((subject) => [subject.name, subject] as const))(
  '%s: damage never turns a violation into a pass without a warning',
  { timeout: 3_600_000 },
  (name, subject) => {
    const { damaged, outcomes, silent } = checkDamaged(subject, histories);
    if (process.env.FAULTLINE_SWEEP) console.log(`sweep ${JSON.stringify([name, damaged, outcomes])}`);
    if (silent.length > 0) expect.fail(describeSilent(silent));
    expect(damaged.histories).toBe(histories);
    expect(damaged.misspelled + damaged.retyped + damaged.failed).toBeGreaterThanOrEqual(2 * histories);
  },
);

test('every kind of damage exposes a checker that passes whatever it cannot check', { timeout: 3_600_000 }, () => {
  const subject = subjects.find(({ name }) => name === 'queue')!;
  const careless: Checker = {
    name: 'careless',
    check(history, limits) {
      const { verdict } = subject.checker().check(history, limits);
      return { checker: 'careless', verdict: verdict.kind === 'violation' ? verdict : pass };
    },
  };
  const { silent } = checkDamaged({ ...subject, checker: () => careless }, sweep(10));
  expect(new Set(silent.map(({ kind }) => kind))).toEqual(new Set(['misspelled', 'retyped', 'failed']));
});

/** One example of each kind of damage, and the shortest history, ready for `faultline check`. */
function describeSilent(silent: readonly Damage[]): string {
  const byLength = silent.toSorted((a, b) => a.events.length - b.events.length);
  const kinds = Map.groupBy(byLength, ({ kind, description }) => `${kind} ${description.split(/ (at|in) /)[0]}`);
  const examples = [...kinds.values()].map((all) => `- ${all[0]!.description} (${all.length} like it)`);
  return `passed without a warning:\n${examples.join('\n')}\nthe first of them:\n${lines(byLength[0]!.events)}`;
}
