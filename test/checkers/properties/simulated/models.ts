/** Random histories for the checkers that take a model: linearizability, sequential consistency and isolation. */
import type { Checker } from '../../../../checkers/checker.ts';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { checkSequential, isolated, linearizable, models } from '../../../../checkers/index.ts';
import { generated } from '../../linearizability/generated.ts';
import { objects, type SequentialObject } from '../../linearizability/objects.ts';
import type { Random } from '../../linearizability/random.ts';
import { events } from '../../linearizability/recording.ts';
import { eventsOf, type Program, run } from '../../transactions/databases.ts';

/** A checker, and a source of histories of which many violate its property. */
export interface Subject {
  readonly name: string;
  readonly checker: () => Checker;
  history(random: Random): readonly HistoryEvent[];
}

const callsOn = (object: SequentialObject) => (random: Random) => events(generated(object, random.below(2 ** 31), 8));

const sequential = (model: string): Checker => ({
  name: `sequential ${model}`,
  check: (history) => ({ checker: model, verdict: checkSequential(models.get(model)!, history).verdict }),
});

function transactions(random: Random, lists: boolean): HistoryEvent[] {
  const repeat = <Item>(count: number, item: () => Item): Item[] => Array.from({ length: count }, item);
  const programs = repeat<Program>(3 + random.below(4), () => ({
    steps: repeat(1 + random.below(4), () => ({ isWrite: random.chance(0.5), key: random.pick(['x', 'y']) })),
    fate: random.chance(0.8) ? 'ok' : random.pick(['abort', 'lost-request', 'lost-answer'] as const),
  }));
  const database = random.pick(['lagging', 'snapshot', 'committed', 'uncommitted']);
  const schedule = repeat(40, () => random.below(3));
  return eventsOf(run(database, programs, schedule, lists));
}

export const modelSubjects: readonly Subject[] = [
  ...objects.map((object) => ({
    name: `linearizable ${object.model}`,
    checker: () => linearizable(object.model),
    history: callsOn(object),
  })),
  ...objects
    .filter(({ model }) => ['multi-register', 'set'].includes(model))
    .map((object) => ({
      name: `sequential ${object.model}`,
      checker: () => sequential(object.model),
      history: callsOn(object),
    })),
  ...(['list-append', 'rw-register'] as const).map((model) => ({
    name: model,
    checker: () => isolated(model),
    history: (random: Random) => transactions(random, model === 'list-append'),
  })),
];
