/** The operations that prove a violation, with their requests and responses. */
import type { Diagnosis } from '../../store/diagnosis.ts';
import type { StoredExchange, ViolationRecord } from '../../store/violation-record.ts';
import { counted, seconds } from '../../support/format.ts';
import { none, type Row, rowOf, rowOfIndex } from '../data/operations.ts';
import type { Report } from '../data/report.ts';
import { curlCommand } from './curl.ts';
import type { Part } from './markdown.ts';

const maxOperations = 20;
const maxValueLength = 600;

/** The indexes of the operations in the order of their invocations. Culprits are the last to be left out. */
export function citedInIssue({ operations, story }: Diagnosis): { shown: number[]; omitted: number } {
  const all = new Set([
    ...operations.flatMap(({ operation, role }) => (role === 'culprit' ? [operation] : [])),
    ...story.flatMap(({ operation }) => operation ?? []),
    ...operations.map(({ operation }) => operation),
  ]);
  const shown = [...all].slice(0, maxOperations).sort((a, b) => a - b);
  return { shown, omitted: all.size - shown.length };
}

export function requestParts({ operations, issue }: Report, diagnosis: Diagnosis): Part[] {
  const { shown, omitted } = citedInIssue(diagnosis);
  const rows = shown
    .map((index) => rowOfIndex(operations, index))
    .filter((row) => row !== none)
    .map((row) => rowOf(operations, row));
  if (rows.length === 0) return [{ prose: 'The violation does not depend on particular requests.' }];
  const record = issue?.record;
  const exchangesOf = ({ index }: Row) => record?.operations.find(({ operation }) => operation === index)?.exchanges;
  const blocks = rows.map((row): Part => {
    const exchanges = exchangesOf(row) ?? [];
    const lines = [comment(describe(row, diagnosis)), ...exchanges.map(exchangeText)];
    if (exchanges.length === 0) lines.push(comment(plainOperation(row)));
    if (exchanges.length === 0 && record?.usesHttp) lines.push(comment(whyMissing(row, record)));
    return { code: lines.join('\n'), language: 'sh' };
  });
  return [
    { prose: introduction(record) },
    ...blocks,
    { prose: omitted === 0 ? '' : `The counterexample has ${counted(omitted, 'more operation')}, in the history.` },
  ];
}

function introduction(record: ViolationRecord | undefined): string {
  if (record === undefined) return 'The requests were not recorded, so these are the operations of the history.';
  if (!record.usesHttp)
    return "The clients did not use faultline's HTTP client, so these are the operations of the history.";
  const usesTls = record.operations.some(({ exchanges }) => exchanges.some(({ tls }) => tls !== undefined));
  return [
    'These requests were recorded as they were sent, among those of other clients. *** replaces a secret.',
    'An address is the one that the client used, which may be a proxy in front of the node.',
    ...(usesTls ? ["The .pem files stand for the client's TLS settings."] : []),
  ].join(' ');
}

function describe(row: Row, { story, operations }: Diagnosis): string {
  const { index, invokedNs, completedNs, processName, f } = row;
  const text = story.find(({ operation }) => operation === index)?.text ?? `client ${processName}: ${f}`;
  const isCulprit = operations.some(({ operation, role }) => operation === index && role === 'culprit');
  const until = completedNs === undefined ? 'the end' : seconds(completedNs);
  return `${seconds(invokedNs)} to ${until}: ${text}${isCulprit ? '  <-- the violation' : ''}`;
}

function plainOperation({ f, node, key, input, outcome, output, result, error }: Row): string {
  const fields = (named: Record<string, string | undefined>): string[] =>
    Object.entries(named).flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${shortened(value)}`]));
  const request = [f, ...fields({ node, key, value: input })].join(', ');
  return `operation: ${request}\noutcome: ${[outcome, ...fields({ value: output, result, error })].join(', ')}`;
}

const whyMissing = ({ index }: Row, { discardedUpTo = -1 }: ViolationRecord): string =>
  index <= discardedUpTo
    ? 'its requests were discarded, because the run was long'
    : 'no HTTP request was recorded for it';

export function exchangeText(exchange: StoredExchange): string {
  const { node, status, location, response, isShortened } = exchange;
  const redirect = location === undefined ? '' : ` (location: ${location})`;
  const outcome = status === undefined ? `no response from ${node}:` : `${node} responded: HTTP ${status}${redirect}`;
  return [
    ...(isShortened ? [comment('the body was longer; this is only its beginning')] : []),
    curlCommand(exchange),
    comment(`${outcome} ${response}`.trimEnd()),
    ...Object.entries(exchange.responseHeaders ?? {}).map(([name, value]) => comment(`  ${name}: ${value}`)),
  ].join('\n');
}

/** Every line is marked, so that no response becomes a command when the block is pasted into a shell. */
export const comment = (text: string): string => `# ${text.replaceAll(/\r\n?|\n/g, '\n# ')}`;

const shortened = (text: string): string =>
  text.length <= maxValueLength ? text : `${text.slice(0, maxValueLength).replace(/\p{Cs}$/u, '')}…`;
