import type { Link } from '../../../../../nemesis/cluster.ts';
import { readSql, type Sql, sqlOf } from '../../databases/sql/reader.ts';
import type { TableUse } from '../../databases/sql/table-uses.ts';
import type { Exchange, Protocol, ProxiedConnection, Statement } from '../../databases/statements/exchange.ts';
import type { RowUse } from '../../databases/tracking/row-use.ts';
import type { Access } from '../../databases/tracking/tracked-database.ts';
import type { WorkContext } from '../attribution/work-context.ts';
import type { QueueStep } from '../queues/queue.ts';
import { Footprint } from './footprint.ts';

/** An exchange with a database or a mock, and what it may touch. */
export interface Step extends QueueStep {
  /** The role of the database or mock. */
  readonly role: string;
  readonly kind: Access['kind'];
  /** Of its own statements. */
  readonly access: Footprint;
  /** Also what it does for the other steps of its transaction. */
  readonly footprint: Footprint;
  /** Its statements without their values, which is the same in every execution. */
  readonly shape: string;
  /** What each of its statements says. Empty for Redis and HTTP. */
  readonly sql: readonly Sql[];
  /** Of its first statement, in lower case: the verb of SQL, the Redis command, or the HTTP method. */
  readonly verb: string;
  /** The tables that its SQL names. `access` also has those that it reaches in other ways. */
  readonly tables: readonly TableUse[];
  /** The request or job whose hook has logged it. `none` outside any, and undefined if no hook has. */
  readonly context?: WorkContext | 'none' | undefined;
  /** The statements that opened its transaction, if it is the first step in it. */
  readonly opening?: readonly Statement[];
}

/** `starting` and `idle` mean that no request is in flight. An `unknown` step may be a request's. */
export type Sender = 'starting' | 'idle' | 'unknown';

const byStrength = ['write', 'lock', 'read', 'end', 'session', 'none'] as const;

export function stepOf(exchange: Exchange, role: string, accessOf: (statement: Statement) => Access): Step {
  const { statements, connection } = exchange;
  const accesses = statements.map(accessOf);
  for (const { ready } of accesses) if (ready !== undefined) exchange.delay(ready);
  const kind = byStrength.find((one) => accesses.some((access) => access.kind === one))!;
  const shape = statements.map((statement) => shapeOf(statement, connection.protocol)).join('; ');
  if (kind !== 'session' && kind !== 'none') usedConnections.add(connection);
  const isSetup = kind === 'session' && setsUpConnection(connection, shape);
  const rows = rowsOf(exchange, role, accesses);
  const access = Footprint.of(role, accesses).narrow(rows);
  const footprint = Footprint.of(role, accesses).narrow(rows);
  const sql = statements.flatMap((statement) => sqlOf(statement, connection.protocol) ?? []);
  const verb = sql[0]?.verb ?? statements[0]!.text.split(' ', 1)[0]!.toLowerCase();
  const tables = sql.flatMap((one) => one.tables);
  return { exchange, role, kind: isSetup ? 'none' : kind, shape, sql, verb, tables, access, footprint };
}

/** The reply has the id of a new row, so the result is kept only once there is one. */
function rowsOf(exchange: Exchange, role: string, accesses: readonly Access[]): () => RowUse[] | undefined {
  const find = (): RowUse[] | undefined =>
    accesses.length > 1 || exchange.connection.setsIsolation
      ? undefined
      : accesses[0]!.rows?.(exchange.reply)?.map((use) => ({ ...use, table: `${role}/${use.table}` }));
  const kept = once(find);
  return () => (exchange.reply === undefined ? find() : kept());
}

function once<Value>(compute: () => Value): () => Value {
  let result: [Value] | undefined;
  return () => {
    result ??= [compute()];
    return result[0];
  };
}

const usedConnections = new WeakSet<ProxiedConnection>();
const shapesAfterUse = new WeakMap<Link, Set<string>>();

/**
 * A pool opens connections in some executions only, so their setup must be no step. A statement counts as setup until
 * its node has sent it on a connection that has already touched data.
 */
function setsUpConnection(connection: ProxiedConnection, shape: string): boolean {
  const shapes = shapesAfterUse.get(connection.link) ?? new Set<string>();
  if (usedConnections.has(connection)) shapesAfterUse.set(connection.link, shapes.add(shape));
  return !shapes.has(shape);
}

const generatedWord = /[\w-]{16,}|[a-z]*\d[\da-z]*/gi;

export function shapeOf(statement: Statement, protocol: Protocol): string {
  const { text, parameters } = statement;
  if (protocol === 'http') return text.replaceAll(generatedWord, '?');
  if (protocol !== 'redis') return readSql(text, protocol).shape;
  // A client sends a script by its hash once the server knows it.
  const [command, key = ''] = text.startsWith('EVAL') ? ['EVAL', parameters[2]] : [text, parameters[0]];
  return `${command} ${String(key).slice(0, 200).replaceAll(generatedWord, '?')}`.trim();
}

/** For comparing its values, since a comment may have the id of a trace. */
export const withoutComments = ({ exchange, sql }: Pick<Step, 'exchange' | 'sql'>): Statement[] =>
  exchange.statements.map(({ text, parameters }, at) => ({ text: sql[at]?.text ?? text, parameters }));

export function forward({ exchange }: Step): void {
  exchange.send();
  exchange.deliver();
}

/** Adds what the steps of one transaction do for each other. */
export function widenFootprints(steps: readonly Step[]): void {
  if (steps.length === 1) return;
  const whole = steps.reduce((all, { footprint }) => all.add(footprint), new Footprint());
  // The snapshot for all later statements is taken by the first one, or in MySQL by the first plain read.
  const firstOnData = steps.findIndex(({ kind }) => kind !== 'session');
  const firstRead = steps.findIndex(({ kind }) => kind === 'read');
  // Otherwise some of the steps may have committed by themselves.
  const isAtomic = steps.at(-1)?.kind === 'end' && steps.slice(1).every(({ opening = [] }) => opening.length === 0);
  const originals = steps.map(({ footprint }) => footprint.copy());
  const all = once(() => originals.flatMap(({ rows }) => rows));
  for (const [at, { footprint, kind, exchange }] of steps.entries()) {
    const takesSnapshot = at <= firstOnData || at === firstRead;
    // These publish the writes, or release the locks.
    const ends = kind === 'end' || exchange.reply?.isError || at === steps.length - 1;
    footprint.add({ reads: takesSnapshot ? [...whole.reads, ...whole.writes] : [], writes: [] });
    if (ends) footprint.add(whole);
    const rows = (): RowUse[] => [
      ...(originals[at]!.knownRows?.map((use): RowUse => ({ ...use, phase: 'pending' })) ?? originals[at]!.rows),
      ...(takesSnapshot ? all().flatMap(inSnapshot) : []),
      ...(ends ? all().flatMap((use): RowUse[] => (use.kind === 'read' ? [] : [{ ...use, phase: 'commit' }])) : []),
    ];
    if (isAtomic) footprint.narrow(once(rows));
  }
}

/** At repeatable read, a write fails if its row, or one with the same key, is newer than the snapshot. */
function inSnapshot(use: RowUse): RowUse[] {
  const { table, kind, filter, keys = new Map<string, string[]>() } = use;
  if (use.isReadCommitted) return [];
  if (kind === 'read' || kind === 'unknown read') return [use];
  if (kind === 'reference') return [{ ...use, kind: 'read' }];
  const filters = Array.from(keys.values(), (key) => new Map([...filter].filter(([column]) => key.includes(column))));
  return (kind === 'insert' ? filters : [filter]).map((one) => ({ table, kind: 'read', filter: one }));
}
