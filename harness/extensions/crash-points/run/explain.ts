/** Explains a violation after a crash point. */

import type { History } from '../../../../checkers/history/history.ts';
import { isLoss } from '../../../config/losses.ts';
import { describeOperation } from '../../../diagnosis/describe-operation.ts';
import type { Affected, Failure } from '../../../diagnosis/failure.ts';
import { formatList } from '../../../diagnosis/grammar.ts';
import { cellOf } from '../../../diagnosis/history-columns.ts';
import { opAt } from '../../../diagnosis/operation-index.ts';
import type { Explainer } from '../../../diagnosis/run-facts.ts';
import type { CrashEvent, CrashRecord } from '../../../store/crash-record.ts';
import { formatPoint } from '../../../store/crash-record.ts';
import type { Diagnosis } from '../../../store/diagnosis.ts';
import { defined } from '../../../support/defined.ts';
import { counted } from '../../../support/format.ts';
import { type CrashTarget, faultOfEffect, parseCrashPlan } from '../point-syntax.ts';

export const failedRestart = 'failed restart';
export const failedFirstStart = 'failed first start';

interface CrashedRun {
  readonly nemesis: string;
  readonly crash: CrashRecord;
}

const faultNames = { kill: 'kill', power: 'power loss', 'disk:error': 'disk error' } as const;
export const faultNameOf = ({ effect }: CrashTarget): string => faultNames[faultOfEffect(effect)];
const maxListed = 3;

export const explainerOf =
  (run: CrashedRun): Explainer =>
  (diagnosis, failure, history) =>
    afterCrashPoint(diagnosis, failure, run, history);

function afterCrashPoint(diagnosis: Diagnosis, failure: Failure, run: CrashedRun, history: History): Diagnosis {
  const { crash } = run;
  const { targets } = parseCrashPlan(run.nemesis, crash.at);
  const [first] = crash.crashes;
  if (first === undefined) return diagnosis;
  // A counterexample of one operation may be a write whose loss showed only later.
  const ends = diagnosis.operations.map(({ operation }) => cellOf(history.completedNs, opAt(history, operation)));
  const seenNs = ends.length > 1 ? Math.max(...ends) : Infinity;
  if (seenNs < first.atNs) return diagnosis;
  const wasRestartedAgain = seenNs > (crash.restartedAgainNs ?? Infinity);
  const targetOf = (at: number): CrashTarget => defined(targets[at], 'each crash has a target in the plan');
  const causes = crash.crashes.map(
    ({ nodes }, at) => `a ${faultNameOf(targetOf(at))} of ${formatList(nodes)} in ${formatPoint(targetOf(at))}`,
  );
  const isDown = crash.failure !== undefined && ['node crashed', 'no recovery'].includes(diagnosis.kind);
  const isFirstStart = targetOf(0).phase === 'start' && !wasRestartedAgain;
  const discardedAgain = wasRestartedAgain ? crash.discardedAgain : undefined;
  const hasLostAgain = discardedAgain !== undefined && discardedAgain.length > 0;
  const followsRecovery = hasLostAgain && hasLostOnlyLaterWrites(failure, crash, history);
  const points = causes.join(', and then ');
  const { association: _, ...rest } = diagnosis;
  return {
    ...rest,
    ...(isDown && {
      kind: isFirstStart ? failedFirstStart : failedRestart,
      headline: `${defined(crash.failure, 'only a failed crash point is diagnosed').node} did not recover from a crash${isFirstStart ? ' in its first start' : ''}`,
    }),
    sentence: followsRecovery
      ? `The writes were acknowledged after the recovery from ${points}. They were missing after another power loss.`
      : `It followed ${points}${hasLostAgain ? ', and another power loss after the load' : ''}.`,
    ...(followsRecovery && { followsRecovery }),
    crashTrace: [
      ...crash.crashes.flatMap((event, at) => traceOf(event, targetOf(at))),
      ...(wasRestartedAgain ? secondCrashLines(discardedAgain) : []),
      ...(crash.failure === undefined ? [] : failureLines(crash.failure, history)),
      ...affectedLines(failure, history),
    ],
  };
}

function hasLostOnlyLaterWrites({ kind, affected }: Failure, { crashes }: CrashRecord, history: History): boolean {
  const lastCrash = defined(crashes.at(-1), 'a recovery follows a crash');
  const isLater = ({ operation }: Affected): boolean =>
    operation !== undefined && cellOf(history.invokedNs, opAt(history, operation)) > lastCrash.atNs;
  return kind === 'lost write' && affected.length > 0 && affected.every(isLater);
}

const secondCrashLines = (discarded: readonly string[] | undefined): string[] =>
  discarded === undefined
    ? ['After the load, the node was killed and restarted once more.']
    : [
        'After the load, the node lost power and restarted once more.',
        ...listed('discarded', discarded, discarded.length),
      ];

function traceOf(event: CrashEvent, target: CrashTarget): string[] {
  const { node, operations, interrupted, meanwhile, discarded, weakerThanExt4, late } = event;
  const fault = faultNameOf(target).toUpperCase();
  const mark =
    interrupted === undefined ? fault : `${fault} ${target.effect === 'error' ? 'in' : 'before'}: ${interrupted}`;
  return [
    `last file operations of ${node}:`,
    ...operations.map((text) => `    ${text}`),
    `  > ${mark}`,
    ...meanwhile.map((text) => `    ${target.effect === 'error' ? 'then' : 'while it was held'}: ${text}`),
    ...(isLoss(target.effect) ? listed('discarded', discarded, discarded.length) : []),
    ...(weakerThanExt4 ? [`This needs a file system that is weaker than ext4's defaults: ${weakerThanExt4}.`] : []),
    ...(late ? [`The other nodes first ran without ${formatList(late)}, and were killed. Then all restarted.`] : []),
  ];
}

/** A node that runs but does not serve reports its error to the clients. */
function failureLines({ why, error }: NonNullable<CrashRecord['failure']>, history: History): string[] {
  if (error !== undefined) return [error === '' ? why : `${why}: ${error}`];
  for (let op = history.length - 1; op >= 0; op--) {
    const last = history.error(op);
    if (typeof last === 'string') return [why, `the last error of a client: ${last}`];
  }
  return [why];
}

function affectedLines({ what, affected }: Failure, history: History): string[] {
  const indexes = affected.flatMap(({ operation }) => operation ?? []);
  const shown = indexes.slice(0, maxListed).map((index) => describeOperation(history.operation(opAt(history, index))));
  return shown.length === 0 ? [] : listed(what, shown, indexes.length);
}

function listed(title: string, items: readonly string[], total: number): string[] {
  if (total === 0) return [`${title}: nothing`];
  const more = total > maxListed ? [`and ${counted(total - maxListed, 'other')}`] : [];
  return [`${title}:`, ...[...items.slice(0, maxListed), ...more].map((item) => `    ${item}`)];
}
