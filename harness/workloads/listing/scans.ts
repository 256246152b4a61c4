/** A scan is a script of pages. One client requests all of them, because a cursor may belong to its connection. */
import type { Value } from '../../../checkers/history/operation.ts';
import { field } from '../../../checkers/properties/common/operation-fields.ts';
import { integer, pick } from '../../support/random.ts';
import { contestsOnly, type Round } from '../generator/contests.ts';
import type { ClientOperation, Completed, Context, Generator } from '../generator/generator.ts';
import type { Adapt } from '../workload.ts';
import { directoryName, directoryNumberAt, groupName, groupsOf, suffixes } from './directories.ts';

/** Far more than a scan needs, so only a cursor that goes round in circles gets there. */
const maxPages = 300;
const maxFailures = 10;
const retryMs = 200;

type Fields = { readonly [name: string]: Value };
type Ended = (isComplete: boolean, context: Context) => Round | readonly Round[];

const cursorIn = ({ result = null }: Completed): Value => field(result, 'cursor') ?? null;

const withCursor = (operation: ClientOperation, cursor: Value): ClientOperation => ({
  ...operation,
  value: { ...(operation.value as Fields), cursor },
});

/** After a definite failure, as during an election, the scan continues with the same cursor. */
function pages(operation: ClientOperation, ended: Ended, { count = 0, failures = 0, by }: Progress = {}): Round {
  return {
    moves: [{ operation: () => operation, ...(by !== undefined && { by }) }],
    afterMs: failures === 0 ? 0 : retryMs,
    next([page], context) {
      if (page?.type === 'fail' && failures < maxFailures)
        return pages(operation, ended, { count, failures: failures + 1, by });
      if (page?.type !== 'ok' || count >= maxPages) return ended(false, context);
      const cursor = cursorIn(page);
      if (cursor === null) return ended(true, context);
      return pages(withCursor(operation, cursor), ended, { count: count + 1, by: page.process });
    },
  };
}

interface Progress {
  readonly count?: number;
  readonly failures?: number;
  readonly by?: number | undefined;
}

export interface ScanOptions {
  readonly series: string;
  readonly hasRanges: boolean;
}

/** One scan after another, without end. `script` separates their names from those of the concurrent scripts. */
export function scans(options: ScanOptions, script: number): Round {
  const scan = (number: number, context: Context): Round =>
    pages(drawScan(options, `${options.series}${script}.${number}`, context), (_, later) => scan(number + 1, later));
  return { moves: [], next: (_, context) => scan(0, context) };
}

function drawScan({ series, hasRanges }: ScanOptions, scan: string, { nowNs, random }: Context): ClientOperation {
  const current = directoryNumberAt(nowNs);
  // Older directories have been through restarts, snapshots and compactions.
  const number = random() < 0.8 ? current : integer(random, 0, current + 1);
  const directory = directoryName(series, number);
  const page = (bounds: Fields, limits = [1, 2, 3, 3, 5, 8, 100]): Fields => ({
    scan,
    ...bounds,
    limit: pick(random, limits),
    cursor: null,
  });
  const roll = random();
  if (roll < 0.1) return { f: 'scan-prefix', value: page({ prefix: groupName(series, number) }, [7, 20, 100]) };
  if (roll < 0.2)
    return { f: 'scan-prefix', value: page({ prefix: directory + pick(random, ['a', 'ab', 'z']) }, [1, 2]) };
  if (roll < 0.6 || !hasRanges) return { f: 'scan-prefix', value: page({ prefix: directory }) };
  const first = integer(random, 0, suffixes.length - 1);
  const last = integer(random, first + 1, suffixes.length);
  return { f: 'scan-range', value: page({ from: directory + suffixes[first], to: directory + suffixes[last] }) };
}

const maxFinalScans = 3;

/** Lists every group until that succeeds: the newest ones on every node, and older ones on one. */
export function finalScans(nodes: readonly string[], keys: readonly Value[]): Generator {
  const groups = groupsOf(keys);
  function scan(prefix: string, node: string, attempt = 1): Round {
    const value = { scan: `final ${prefix} ${node}`, prefix, limit: 100, cursor: null };
    const operation = { f: 'scan-prefix', value, node };
    return pages(operation, (isComplete, { isAwaited }) =>
      !isComplete && (attempt < maxFinalScans || isAwaited?.(operation))
        ? { ...scan(prefix, node, attempt + 1), afterMs: retryMs }
        : [],
    );
  }
  return contestsOnly(groups.flatMap((group) => nodes.map((node) => scan(group, node))));
}

/** In a replay, a page continues from the cursor of this run. It is left out if its scan has ended or never began. */
export const adaptScan: Adapt = (operation, _, seen) => {
  const { value = null } = operation;
  if ((field(value, 'cursor') ?? null) === null) return operation;
  const previous = seen.findLast(
    (one) => one.type === 'ok' && field(one.operation.value ?? null, 'scan') === field(value, 'scan'),
  );
  const cursor = previous === undefined ? null : cursorIn(previous);
  return cursor === null ? undefined : withCursor(operation, cursor);
};
