import { FAILED, type History } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { isList } from '../../../checkers/history/tables/values.ts';
import { describeMessage } from '../describe-feed.ts';
import type { Failure } from '../failure.ts';
import { opAt } from '../operation-index.ts';
import { buildFailure, type CitedOperation, withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { type Fields, fieldsOf, recordsIn } from './fields.ts';
import { firstFailure } from './first-failure.ts';

/** A compaction this many positions from the event belongs in the story. */
const maxCompactionDistance = 2;

export function watchFailure(evidence: Evidence): Failure | undefined {
  const { history, finding } = evidence;
  const { anomalies, violations } = fieldsOf(finding.details);
  const row = (index: unknown): number => (typeof index === 'number' ? opAt(history, index) : -1);
  const failures = Object.entries(evidence.traits.violations ?? {}).map(([name, declared]) => {
    const { kind, headline: usual, what, culprit: flaw } = declared;
    const listed = recordsIn(anomalies).filter((it) => it.kind === name && row(it.watch) >= 0);
    const [anomaly] = listed.sort((a, b) => row(a.watch) - row(b.watch));
    if (anomaly === undefined) return undefined;
    const watch = row(anomaly.watch);
    const write = row(anomaly.write);
    const subscribe = row(anomaly.subscribe);
    const earlier = fieldsOf(anomaly.earlier);
    const earlierWatch = row(earlier.watch);
    const revealing = describedAt(history, watch, anomaly.message);
    const contradicted = describedAt(history, earlierWatch, earlier.message);
    const isNotification = fieldsOf(messageAt(history, watch, anomaly.message)).progress !== undefined;
    const isBackwards = name === 'early-progress' && anomaly.key === undefined;
    const isSkipped = name === 'early-progress' && isNotification;
    const problem = isBackwards ? 'goes backwards' : isSkipped ? 'is missing' : flaw;
    const isSameWatch = earlierWatch === watch && earlier.message !== anomaly.message;
    const shown = `${isSameWatch ? `${contradicted}, later ` : ''}${revealing === undefined ? '' : `${revealing}; `}`;
    const count = fieldsOf(violations)[name];
    return buildFailure(history, {
      kind,
      headline: withCount(
        isBackwards ? 'A progress notification went backwards' : usual,
        typeof count === 'number' ? count : 1,
      ),
      what,
      affected: evidence.affected(name),
      culprit: { op: watch, answer: `${shown}${subjectOf(anomaly)} ${problem}` },
      causes: [
        citedWrite(history, write),
        nearCompaction(history, watch, anomaly.position),
        subscribe,
        contradicted === undefined ? undefined : { op: earlierWatch, answer: contradicted },
      ],
    });
  });
  return firstFailure(failures);
}

/** `w/a1 at 42` */
function subjectOf({ key, position }: Fields): string {
  if (typeof key !== 'string') return 'the notification';
  return typeof position === 'number' ? `${key} at ${position}` : `the change of ${key}`;
}

function messageAt(history: History, op: number, index: unknown): Value | undefined {
  const messages = op < 0 ? undefined : history.operation(op).result;
  return isList(messages) && typeof index === 'number' ? messages[index] : undefined;
}

function describedAt(history: History, op: number, index: unknown): string | undefined {
  const message = messageAt(history, op, index);
  return message === undefined ? undefined : describeMessage(message);
}

function citedWrite(history: History, op: number): CitedOperation | undefined {
  if (op < 0) return undefined;
  const { result } = history.operation(op);
  return typeof result === 'number' ? { op, answer: `position ${result}` } : op;
}

/** The last compaction before the message that came close to the position, or else the first that passed it. */
function nearCompaction(history: History, watch: number, position: unknown): number | undefined {
  if (typeof position !== 'number') return undefined;
  const compact = history.names.find('compact');
  let found: number | undefined;
  for (let op = 0; op < history.length && !history.precedes(watch, op); op++) {
    if (history.f[op] !== compact || history.outcome[op] === FAILED) continue;
    const { input } = history.operation(op);
    if (typeof input !== 'number') continue;
    if (Math.abs(input - position) <= maxCompactionDistance) found = op;
    else if (input > position) found ??= op;
  }
  return found;
}
