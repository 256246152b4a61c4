/** Judges by the statements of one replay which requests can affect each other. */
import { anyRow, type RowUse } from '../../../databases/tracking/row-use.ts';
import { contentOf } from '../../execution/lane.ts';
import { haveDependentRows } from '../../traffic/footprint.ts';
import type { Step } from '../../traffic/step.ts';

export interface SurveyedStatement extends Pick<Step, 'shape' | 'kind' | 'verb'> {
  /** Without their filters, because a request may choose other rows in the state of a race. */
  readonly uses: readonly RowUse[];
  /** Of an update that stores the current time: the row, and the statement with its other values. */
  readonly touch?: { readonly row: string; readonly rest: string } | undefined;
}

interface Sender {
  readonly route: string;
  readonly statements: readonly SurveyedStatement[];
}

const times = /\bnow\(\)|\bcurrent_timestamp\b|\d{4}-\d\d-\d\d[T ][\d:.]{8,}|\b[12]\d{9}(\d{3})?\b(\.\d+)?/gi;
const minRoutes = 4;
const minShare = 0.6;

export function statementsOf(steps: readonly Step[]): SurveyedStatement[] {
  const phase = steps.some(({ kind }) => kind === 'end') && { phase: 'commit' as const };
  return steps.map((step) => {
    const { shape, kind, verb, access } = step;
    return {
      shape,
      kind,
      verb,
      touch: touchOf(step),
      uses: access.rows.map((use) => ({ ...use, ...phase, filter: anyRow })),
    };
  });
}

function touchOf(step: Step): SurveyedStatement['touch'] {
  const update = step.access.knownRows?.find(({ kind }) => kind === 'update');
  if (update === undefined || update.filter.size === 0) return undefined;
  const content = contentOf(step);
  const rest = content.replaceAll(times, '');
  return rest === content ? undefined : { row: JSON.stringify([...update.filter]), rest };
}

export interface Routine {
  /** The shapes of the updates that most routes send with nothing new but the time, as for the last use of a token. */
  readonly touches: readonly string[];
  /** Those, and the reads that most routes send. */
  readonly shapes: ReadonlySet<string>;
}

export function routineOf(script: readonly Sender[]): Routine {
  const all = script.flatMap(({ route, statements }) => statements.map((statement) => ({ ...statement, route })));
  const distinct = <One>(some: readonly One[], select: (one: One) => unknown): number => new Set(some.map(select)).size;
  const needed = Math.max(minRoutes, minShare * distinct(all, ({ route }) => route));
  const common = [...Map.groupBy(all, ({ shape }) => shape)].filter(
    ([, same]) => distinct(same, ({ route }) => route) >= needed,
  );
  const isTouch = (same: readonly SurveyedStatement[]): boolean =>
    same.every(({ touch }) => touch !== undefined) &&
    distinct(same, ({ touch }) => touch!.rest) === distinct(same, ({ touch }) => touch!.row);
  const touches = common.flatMap(([shape, same]) => (isTouch(same) ? shape : []));
  const reads = common.flatMap(([shape, [first]]) => (first!.kind === 'read' ? shape : []));
  return { touches, shapes: new Set([...touches, ...reads]) };
}

/** Whether one changes a column, a key or a set of rows that the other uses, apart from their routine statements. */
export function canInteract(a: Sender, b: Sender, { shapes }: Routine): boolean {
  return a.statements.some((own) =>
    b.statements.some(
      (other) => !(shapes.has(own.shape) && shapes.has(other.shape)) && haveDependentRows(own.uses, other.uses, []),
    ),
  );
}
