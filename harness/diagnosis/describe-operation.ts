import type { Operation } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { isList } from '../../checkers/history/tables/values.ts';
import { totalOf } from '../../checkers/properties/applications/cuts/amounts.ts';
import { type Cut, findCutFormatError } from '../../checkers/properties/applications/cuts/cut.ts';
import { tokenOf } from '../../checkers/properties/locks/lock-operations.ts';
import { describeBatch, describeWatcher } from './describe-feed.ts';
import { describePage, describeScan } from './describe-scan.ts';
import { describeTransaction, isTransaction } from './describe-transaction.ts';
import { formatKey, plainText, shortened } from './describe-value.ts';
import { formatList } from './grammar.ts';

/** `answer` replaces a raw response that is too verbose or not informative. */
export interface DescribeOptions {
  readonly answer?: string | undefined;
}

/** `client 7 adds 84 to s14 at n3: ok`. */
export function describeOperation(operation: Operation, { answer }: DescribeOptions = {}): string {
  const { f, key, input, node, outcome, output } = operation;
  const client = `client ${operation.processName ?? operation.process}`;
  if (f === 'txn' && isTransaction(input)) {
    const isKnown = outcome === 'ok' && isTransaction(output);
    const steps = describeTransaction(isKnown ? output : input, isKnown && answer === undefined);
    const ended = answer ?? (isKnown ? undefined : describeResponse(operation));
    return toSingleLine(
      `${client} ${steps}${node === undefined ? '' : ` at ${node}`}${ended === undefined ? '' : `: ${ended}`}`,
    );
  }
  const ofWatcher = describeWatcher(operation, answer);
  if (ofWatcher !== undefined) return toSingleLine(ofWatcher);
  const request =
    describeFeedWrite(operation) ??
    (isPresent(key) ? undefined : keylessDescriptions[f]?.(input)) ??
    requestDescriptions[f]?.(isPresent(key) ? formatKey(key) : 'the object', input) ??
    ['calls', f, ...[key, input].filter(isPresent).map(plainText)].join(' ');
  const where = node === undefined ? '' : ` at ${node}`;
  return toSingleLine(`${client} ${request}${where}: ${answer ?? describeResponse(operation)}`);
}

/** Other workloads use these names too, with other arguments. */
function describeFeedWrite({ f, key, input }: Operation): string | undefined {
  if (f === 'compact' && !isPresent(key) && typeof input === 'number') return `compacts before ${input}`;
  if (f === 'batch') return describeBatch(input);
  if (key === undefined || f !== (isPresent(input) ? 'put' : 'delete')) return undefined;
  return describeBatch([[key, input ?? null]]);
}

const isPresent = (value: Value | undefined): boolean => value !== undefined && value !== null;

const keylessDescriptions: Readonly<Record<string, (value: Value | undefined) => string | undefined>> = {
  'scan-prefix': (value) => describeScan('scan-prefix', value),
  'scan-range': (value) => describeScan('scan-range', value),
  read: () => 'reads',
  get: () => 'reads',
  write: (value) => `writes ${plainText(value)}`,
  cas: (value) => describeSwap(value),
  propose: (value) => `proposes ${plainText(value)}`,
  acquire: () => 'acquires the lock',
  renew: () => 'renews the lock',
  release: () => 'releases the lock',
  enqueue: (value) => `enqueues ${plainText(value)}`,
  dequeue: () => 'dequeues',
  add: (value) => `adds ${plainText(value)}`,
  broadcast: (value) => `broadcasts ${plainText(value)}`,
};

const requestDescriptions: Readonly<Record<string, (key: string, value: Value | undefined) => string>> = {
  read: (key) => `reads ${key}`,
  write: (key, value) => `writes ${plainText(value)} to ${key}`,
  cas: (key, value) => `${describeSwap(value)} in ${key}`,
  propose: (key, value) => `proposes ${plainText(value)} for ${key}`,
  get: (key) => `reads ${key}`,
  lookup: (key) => `looks up ${key}`,
  transfer: (_, value) => `transfers ${plainText(field(value, 'amount'))} to ${plainText(field(value, 'to'))}`,
  submit: (_, value) =>
    `submits ${plainText(field(value, 'id'))}, ${plainText(field(value, 'amount'))} from ${plainText(field(value, 'from'))} to ${plainText(field(value, 'to'))}`,
  'get-blocks': (_, value) => `reads blocks from ${plainText(field(value, 'from'))} on`,
  'get-balance': (key) => `reads the balance of ${key}`,
  'start-snapshot': (key) => `starts snapshot ${key}`,
  'get-snapshot': (key) => `gets snapshot ${key}`,
  add: (key, value) => `adds ${plainText(value)} to ${key}`,
  acquire: (key) => `acquires ${key}`,
  renew: (key) => `renews ${key}`,
  release: (key) => `releases ${key}`,
  'fenced-read': (key, value) => `reads ${key} with token ${plainText(field(value, 'token'))}`,
  'fenced-write': (key, value) =>
    `writes ${plainText(field(value, 'value'))} to ${key} with token ${plainText(field(value, 'token'))}`,
  'start-saga': (key, value) =>
    `starts saga ${key}: ${changes(field(value, 'steps'), (account, amount) => `${plainText(account)} ${signed(amount)}`)}`,
  'saga-status': (key) => `gets the status of saga ${key}`,
  statement: (key) => `reads account ${key}`,
  'submit-job': (key, value) => `submits job ${key}: ${texts(field(value, 'texts'))}`,
  'job-result': (key) => `gets the result of job ${key}`,
  'idempotent-request': (key, value) => `sends request ${key} for ${plainText(value)}`,
  'idempotent-effects': (key) => `reads the effects of ${key}`,
  'job-submit': (key) => `submits job ${key}`,
  'job-status': (key) => `gets the status of job ${key}`,
  tcc: (key, value) =>
    `begins transaction ${key}: ${changes(field(value, 'branches'), (account, amount) => `${plainText(amount)} from ${plainText(account)}`)}`,
  'tcc-status': (key) => `gets the status of transaction ${key}`,
  holdings: (key) => `reads account ${key}`,
  enqueue: (key, value) => `enqueues ${plainText(value)} to ${key}`,
  dequeue: (key) => `dequeues from ${key}`,
  acknowledge: (key, value) => `acknowledges ${plainText(field(value, 'element') ?? value)} of ${key}`,
  produce: (key, value) => `appends ${plainText(value)} to ${key}`,
  fetch: (key, value) => `fetches ${key} from offset ${plainText(value)}`,
  call: (key) => `makes call ${key}`,
  served: () => 'lists the executed calls',
  'get-plan': () => 'gets the plan',
};

const describeSwap = (pair: Value | undefined): string =>
  `swaps ${isList(pair) ? pair.map(plainText).join(' for ') : plainText(pair)}`;

/** `"to be or", "not to be"` */
const texts = (value: Value | undefined): string =>
  isList(value) ? value.map(plainText).join(', ') : plainText(value);

/** Lists the account changes of a saga or transaction, in order. */
const changes = (listed: Value | undefined, describe: (account: Value, amount: Value) => string): string =>
  isList(listed)
    ? listed
        .map((change) => (isList(change) ? describe(change[0] ?? null, change[1] ?? null) : plainText(change)))
        .join(', ')
    : plainText(listed);

const signed = (amount: Value | undefined): string =>
  typeof amount === 'number' && amount > 0 ? `+${amount}` : plainText(amount);

export function describeResponse(operation: Operation): string {
  const { f, outcome, error, result, input, output } = operation;
  if (outcome === 'unknown') return error === undefined ? 'no response' : `unknown (${describeError(error)})`;
  if (outcome === 'failed') return error === undefined ? 'failed' : `failed (${describeError(error)})`;
  const page = f.startsWith('scan-') ? describePage(operation) : undefined;
  if (page !== undefined) return page;
  if (f === 'acquire' && typeof result !== 'number' && typeof result !== 'string') return 'refused';
  const validMs = field(output, 'validMs');
  if (typeof validMs === 'number') return `valid for ${Math.round(validMs)} ms`;
  if (f === 'acquire') return tokenOf(result) === undefined ? 'granted' : `token ${result}`;
  const token = field(input, 'token');
  if ((f === 'renew' || f === 'release') && typeof result === 'boolean' && tokenOf(token) !== undefined)
    return `${result ? 'ok' : 'refused'}, with token ${token}`;
  if (f === 'fenced-read' && result !== false) return plainText(field(output, 'value'));
  if (f === 'idempotent-request' && result !== undefined)
    return field(result, 'inProgress') === true ? 'in progress' : plainText(field(result, 'reply'));
  if (f === 'job-status') return describeJobStatus(output);
  const version = field(result, 'version');
  if (version !== undefined && Object.keys(result ?? {}).length === 1)
    return `${returnsValue.includes(f) ? plainText(output) : 'ok'} (version ${plainText(version)})`;
  if (result !== undefined) return plainText(result);
  if (f === 'acknowledge' && typeof output === 'boolean') return output ? 'removed' : 'too late';
  if (f === 'produce') return `offset ${plainText(output)}`;
  if (f === 'get-snapshot') return describeSnapshot(output);
  if (f === 'submit') return `in block ${plainText(field(output, 'height'))}`;
  if (f === 'get-balance')
    return `${plainText(field(output, 'balance'))} after block ${plainText(field(output, 'height'))}`;
  if (f === 'get-blocks') return describeBlocks(output);
  if (returnsValue.includes(f)) return plainText(output);
  // A user-defined operation without a result echoes its input.
  return f in requestDescriptions || plainText(output) === plainText(input) ? 'ok' : plainText(output);
}

const describeError = (error: Value): string => (typeof error === 'string' ? error : plainText(error));

/** `finished, 2 effects, executed by worker1 and worker2` */
function describeJobStatus(output: Value | undefined): string {
  const [finished, effects, executions] = ['finished', 'effects', 'executions'].map((name) => field(output, name));
  if (typeof finished !== 'boolean' || typeof effects !== 'number') return plainText(output);
  const status = `${finished ? 'finished' : 'not finished'}, ${effects} effect${effects === 1 ? '' : 's'}`;
  if (!isList(executions)) return status;
  const workers = executions.map((execution) => plainText(field(execution, 'worker')));
  return `${status}, ${workers.length === 0 ? 'never executed' : `executed by ${formatList(workers)}`}`;
}

/** Describes only the last block, because its hash covers the earlier ones. */
function describeBlocks(output: Value | undefined): string {
  const blocks = field(output, 'blocks');
  const last = Array.isArray(blocks) ? (blocks.at(-1) as Value | undefined) : undefined;
  return last === undefined
    ? 'none'
    : `block ${plainText(field(last, 'height'))} is ${plainText(field(last, 'hash')).slice(0, 8)}`;
}

function describeSnapshot(output: Value | undefined): string {
  if (output === undefined || output === null) return 'not complete';
  return findCutFormatError(output) === undefined ? `${totalOf(output as unknown as Cut)} in total` : plainText(output);
}

const returnsValue: readonly string[] = [
  ...['read', 'get', 'txn', 'job-result', 'call', 'served', 'get-plan', 'dequeue', 'fetch', 'idempotent-effects'],
  ...['saga-status', 'statement', 'tcc', 'tcc-status', 'holdings'],
];

const field = (value: Value | undefined, name: string): Value | undefined =>
  (value as { readonly [name: string]: Value } | null | undefined)?.[name];

/** A value can contain anything that a system returned, including whole lists. */
const maxLineLength = 160;

const toSingleLine = (text: string): string =>
  shortened(text.replaceAll(/\s*\n\s*/g, ' ').replaceAll(/\p{Cc}/gu, '�'), maxLineLength);
