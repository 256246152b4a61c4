/** Puts what the checker found into the user's terms. */

import { formatList } from '../../../../diagnosis/grammar.ts';
import type { AssertionResult } from '../../../../environments/cluster/assertions/tally.ts';
import { exitMessage } from '../../../../environments/cluster/node-log.ts';
import type { RaceEvidence, RaceFinding } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import { counted } from '../../../../support/format.ts';
import { anomalies, anomalyOf } from '../../checker/anomaly.ts';
import type { Difference } from '../../checker/compare.ts';
import { type Item, isFields } from '../../checker/items.ts';
import type { Data, Fields, RaceResponse, SerialOutcome } from '../../checker/outcome.ts';
import type { Mismatch, Remark } from '../../checker/specification.ts';
import type { Race } from '../../system/race.ts';
import { responseText } from '../execution/transcript.ts';
import { type Explained, explainFailure, explainMismatch } from '../explain/explain.ts';
import { type Reference, type Scene, sceneOf } from '../explain/scene.ts';
import { anomalyOfWork } from '../jobs/anomaly.ts';
import { preemptionsIn } from '../search/interleavings.ts';
import type { Executed } from '../search/order-runner.ts';
import { planOf } from '../search/trace.ts';
import { fullTitle } from './fingerprint.ts';
import type { BrokenInvariant } from './invariants.ts';

type Section = RaceEvidence['sections'][number];

const maxItems = 12;
const maxNarrowLength = 100;

export const orderText = (order: readonly number[], { requests }: Race): string =>
  order.map((request) => requests[request]!.name).join(', then ') || 'no request';

export const placesOf = ({ places }: Difference): string => formatList(places.length > 0 ? places : ['a response']);

export function sectionOf(
  title: string,
  all: readonly Item[],
  { requests, redactor }: Race,
  places: readonly string[] = [],
): Section {
  const items = all.slice(0, maxItems).map(({ subject, owner, value, isKey, lifetimeMs }) => {
    if (typeof owner === 'number')
      return { subject: requests[owner]!.name, text: responseText(value as unknown as RaceResponse, redactor) };
    const { key, value: content, expires } = value as Fields;
    const shown = redactor.value(
      isKey
        ? {
            [redactor.text(String(key))]: content,
            ...(expires === true && { expires: lifetimeMs === undefined || `in ${Math.round(lifetimeMs / 1000)} s` }),
          }
        : withDifferencesFirst(value, subject, places),
    );
    return { subject: isKey ? owner : subject, text: typeof shown === 'string' ? shown : JSON.stringify(shown) };
  });
  return { title: all.length > maxItems ? `${title} (${maxItems} of ${all.length})` : title, items };
}

/** A wide row is shortened when it is shown. */
function withDifferencesFirst(row: Data, table: string, places: readonly string[]): Data {
  if (!isFields(row) || JSON.stringify(row).length <= maxNarrowLength) return row;
  return {
    ...Object.fromEntries(Object.entries(row).filter(([column]) => places.includes(`${table}.${column}`))),
    ...row,
  };
}

export function findingOf(
  race: Race,
  executed: Executed,
  explained: Explained,
  title: string,
  sections: () => Section[],
): RaceFinding {
  const { order, execution } = executed;
  const { meaning, remedies } = anomalies[explained.anomaly];
  const cause = order.fault
    ? 'one fault'
    : order.isSerial
      ? 'no concurrency'
      : counted(preemptionsIn(execution.events), 'preemption');
  return {
    title,
    remedies,
    summary: `${meaning} It takes ${cause}.`,
    isAccepted:
      race.acceptsAll === true ||
      [title, fullTitle(title, explained.fingerprint)].some((one) => race.accept.includes(one)),
    ...explained,
    sections: sections(),
    order: order.isSerial ? order : { ...order, ...planOf(execution.events) },
  };
}

export function mismatchFinding(race: Race, executed: Executed, mismatch: Mismatch, reference: Reference): RaceFinding {
  const { serial, difference, inLaterReads } = mismatch;
  const { steps, faulted } = executed.execution;
  const writes = steps.filter(({ kind, request }) => kind === 'write' && request === faulted).map(({ shape }) => shape);
  const guess = anomalyOf(executed.outcome, mismatch, {
    readers: steps.filter(({ kind }) => kind === 'read' || kind === 'lock').map(({ request }) => request),
    isLenient: race.lenient,
    ofWork: anomalyOfWork(executed, [...reference.latest.values()]),
    hasRepeatedWrite: new Set(writes).size < writes.length,
  });
  const found = difference.isInReferences ? 'Here, with other references between generated values' : 'Only here';
  const dataSections = (): Section[] => [
    sectionOf(found, difference.found, race, difference.places),
    sectionOf(
      `Only in the nearest serial outcome (${orderText(serial.order, race)})`,
      difference.expected,
      race,
      difference.places,
    ),
  ];
  const places = placesOf(guess === 'wrong later read' ? inLaterReads! : difference);
  const explained = explainMismatch(sceneOf(race, executed, reference), guess, mismatch, race.redactor);
  // `accept` may also name a finding by the kind that its outcome alone suggests.
  const anomaly = race.accept.includes(`${guess} in ${places}`) ? guess : explained.anomaly;
  const finding = findingOf(race, executed, { ...explained, anomaly }, `${anomaly} in ${places}`, () => [
    ...(difference.found.length + difference.expected.length === 0 ? [] : dataSections()),
    ...cookieSections(race, mismatch),
    ...(inLaterReads === undefined ? [] : readSections(race, executed, inLaterReads)),
  ]);
  const held = executed.order.isSerial
    ? undefined
    : steps.find(({ request }, at) => request !== steps[at + 1]?.request);
  return { ...finding, heldAfter: held && race.redactor.text(held.shape) };
}

function cookieSections({ requests }: Race, { cookies = [] }: Mismatch): Section[] {
  const items = cookies.map(({ request, name }) => ({ subject: requests[request]!.name, text: name }));
  return items.length === 0 ? [] : [{ title: 'Cookies that are set only here', items }];
}

export const laterReadsTitle = 'A later read gets';

function readSections({ redactor }: Race, { outcome }: Executed, { found, expected }: Difference): Section[] {
  const answerOf = ({ owner, value }: Item): Section['items'][number] => ({
    subject: outcome.later!.responses[owner as number]!.request!,
    text: responseText(value as unknown as RaceResponse, redactor),
  });
  return [
    { title: laterReadsTitle, items: found.slice(0, 1).map(answerOf) },
    { title: 'After a serial order, it gets', items: expected.slice(0, 1).map(answerOf) },
  ];
}

export function assertionFinding(
  race: Race,
  executed: Executed,
  { kind, message, failures }: AssertionResult,
  scene: Scene,
): RaceFinding {
  const { node, location, details } = failures.at(-1)!;
  const effect = `the assertion "${race.redactor.text(message)}" fails`;
  const explained = explainFailure(scene, 'failed assertion', effect, race.redactor);
  return findingOf(race, executed, explained, `failed assertion "${message}"`, () => [
    {
      title: 'Its first failure',
      items: [{ subject: node, text: race.redactor.text(`${kind} ${location} ${details}`.trim()) }],
    },
  ]);
}

export function invariantFinding(
  race: Race,
  executed: Executed,
  { name, rows }: BrokenInvariant,
  scene: Scene,
): RaceFinding {
  const explained = explainFailure(scene, 'broken invariant', `the invariant "${name}" does not hold`, race.redactor);
  return findingOf(race, executed, explained, `broken invariant "${name}"`, () => [
    sectionOf(
      'Offending rows',
      rows.map((value) => ({ subject: 'row', owner: '', value: value ?? 'null' })),
      race,
    ),
  ]);
}

export function crashFinding(race: Race, executed: Executed, scene: Scene): RaceFinding {
  const { node, how, logTail } = defined(executed.crash, 'the finding is made only after a crash');
  const explained = explainFailure(scene, 'crash', `${node} terminates with ${how}`, race.redactor);
  return findingOf(race, executed, explained, 'crash', () => [
    { title: `It terminated with ${how}`, items: [{ subject: node, text: race.redactor.text(exitMessage(logTail)) }] },
  ]);
}

export const takenForLog = 'a table that is taken for a log, because of its name and because no known request reads it';

/** `key` is the same for all notes of one cause. */
export function noteOf(
  race: Race,
  { execution, outcome }: Executed,
  serial: SerialOutcome,
  remark: Remark,
): { key: string; text: string } {
  if ('places' in remark) {
    const what = {
      'queue-order': 'the order of the elements',
      'expiring-keys': 'keys that expire',
      'time-of-change': 'the time of a change',
      log: takenForLog,
      'merged-jobs': 'having fewer copies of a job',
      session: 'the content of a session, and the known reads then get the same answers',
      cache: 'cached values, and the known reads then get the same answers',
    }[remark.kind];
    const text = `an outcome differs from a serial one only in ${what}: ${formatList(remark.places)}`;
    return { key: text, text };
  }
  const { request } = remark;
  if (remark.kind === 'other-response' || remark.kind === 'repeated-removal') {
    const what =
      remark.kind === 'other-response'
        ? `get a response that no serial order has (${responseText(outcome.responses[request]!, race.redactor)})`
        : 'succeed after its row was removed';
    return {
      key: remark.kind,
      text: `${race.requests[request]!.name} can ${what}; the data is as after a serial order`,
    };
  }
  const response = outcome.responses[request]!;
  const error = execution.steps.findLast((step) => step.request === request && step.exchange.reply?.isError)?.exchange
    .reply;
  const shown = responseText(response, race.redactor);
  const expected = serial.responses[request];
  const text = [
    `${race.requests[request]!.name} can get ${shown}`,
    response.isRetry ? ' in its last retry' : '',
    remark.kind === 'new-refusal' ? ', as in no serial order' : '',
    error === undefined || shown.includes(error.summary.slice(0, 30))
      ? ''
      : ` after "${race.redactor.text(error.summary)}"`,
    expected ? `, where a serial order with the same data gives ${expected.status}` : '; it then has no effect',
  ].join('');
  return { key: `${response.status} ${expected?.status}`, text };
}
