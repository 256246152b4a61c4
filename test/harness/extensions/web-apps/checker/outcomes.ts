import type {
  Data,
  Fields,
  Outcome,
  RaceResponse,
  RowChange,
} from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { Specification } from '../../../../../harness/extensions/web-apps/checker/specification.ts';
import { Tolerances } from '../../../../../harness/extensions/web-apps/checker/tolerances.ts';

export const epochMs = Date.UTC(2026, 0, 1);
export const ok = (body: Data = {}): RaceResponse => ({ kind: 'ok', status: 200, body });
export const error = (status: number, isRetry = false): RaceResponse => ({
  kind: status < 500 ? 'failed' : 'unknown',
  status,
  body: {},
  isRetry,
});
export const row = (after: Fields, before?: Fields): RowChange => ({
  role: 'db',
  table: 't',
  after,
  ...(before && { before }),
});
export const key = (name: string, value: Data, more = {}): RowChange => ({
  role: 'kv',
  after: { key: name, type: 'string', value, expires: false, ...more },
});

/** Execution `run` takes place that many minutes after the first. */
export const outcome = (run: number, changes: RowChange[], responses: Outcome['responses'] = [ok()]): Outcome => ({
  changes,
  responses,
  startMs: epochMs + 60_000 * run,
  endMs: epochMs + 60_000 * run + 50,
});

export const specificationOf = (
  orders: Record<string, (run: number) => Outcome>,
  ignore: string[] = [],
  isLenient = false,
) =>
  new Specification(
    Object.entries(orders).flatMap(([order, at]) =>
      [0, 1].map((run) => ({ ...at(run), order: Array.from(order, Number) })),
    ),
    ignore,
    new Tolerances(isLenient),
  );
