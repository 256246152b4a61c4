/** Finds the application's queues in its traffic, and marks their statements. A queue counts once a worker fetches from it. */

import type { Topology } from '../../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../../support/defined.ts';
import { type Sql, sqlOf } from '../../databases/sql/reader.ts';
import type { ProxiedConnection, Statement } from '../../databases/statements/exchange.ts';
import { Footprint } from '../traffic/footprint.ts';
import type { Sender, Step } from '../traffic/step.ts';
import { Claims } from './claims.ts';
import { isScript, type QueueFormat, type QueueUse, type Recognizer } from './format.ts';
import { bullmq } from './formats/bullmq.ts';
import { celery } from './formats/celery.ts';
import { customList, poppedLists } from './formats/custom-list.ts';
import { customTable, isNamedLikeQueue, polledTable } from './formats/custom-table.ts';
import { graphileWorker } from './formats/graphile-worker.ts';
import { pgBoss } from './formats/pg-boss.ts';
import { rq } from './formats/rq.ts';
import { sidekiq } from './formats/sidekiq.ts';
import { Queue } from './queue.ts';

const libraries: Readonly<Record<string, readonly Recognizer[]>> = {
  redis: [bullmq, sidekiq, celery, rq],
  postgres: [pgBoss, graphileWorker],
};

/** Libraries use these before their first fetch. Bull's list has only ids, and its scripts are unknown. */
const libraryData = /^(pgboss|graphile_worker)\.|^bull:|\.celery\.pidbox/;
const byPrecedence: readonly QueueUse[] = ['enqueue', 'fetch', 'other', 'upkeep'];
const maxFirstCommands = 500;

type Mark = NonNullable<Step['queue']>;

export class Queues {
  readonly #topology: Topology;
  readonly #byName = new Map<string, Queue>();
  /** By the name of a queue in a table, its polls by shape. */
  readonly #polls = new Map<string, Map<string, Sql>>();
  readonly #dismissed = new Set<Queue>();
  /** The mark for the step that ends each open transaction. Undefined once it has a statement of no queue. */
  readonly #transactions = new WeakMap<ProxiedConnection, Mark | undefined>();
  /** The connections between MULTI and EXEC, as of their requests. */
  readonly #inMulti = new WeakSet<ProxiedConnection>();
  /** By node. */
  readonly #firstCommands = new Map<string, Statement[]>();
  /** By role. */
  readonly #claims: ReadonlyMap<string, Claims>;
  #hasServed = false;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#claims = new Map(topology.roles.map(({ name }) => [name, new Claims()]));
  }

  get all(): Queue[] {
    return [...this.#byName.values()].filter((queue) => !this.#dismissed.has(queue));
  }

  get workers(): string[] {
    return [...new Set(this.all.flatMap(({ workers }) => [...workers]))];
  }

  /** The declared queues from which no worker has fetched, as `role/name`. */
  get missing(): string[] {
    return this.#topology.roles.flatMap(({ name: role }) =>
      (this.#declaredIn(role) || [])
        .filter((name) => !this.all.some((queue) => queue.role === role && queue.format.owns(name)))
        .map((name) => `${role}/${name}`),
    );
  }

  /** Stops treating a table or list as a queue, if that was a guess. Returns whether it was. */
  dismiss(queue: Queue): boolean {
    const { format, role } = queue;
    const isGuess = format.custom !== undefined && !(this.#declaredIn(role) || []).some(format.owns);
    if (isGuess) this.#dismissed.add(queue);
    return isGuess;
  }

  mark(step: Step, sender: Sender): Step {
    const { connection, statements } = step.exchange;
    this.#hasServed ||= sender === 'unknown';
    if (connection.protocol === 'http' || this.#declaredIn(step.role) === false) return step;
    for (const statement of statements) {
      this.#discover(step, statement, sender);
      if (connection.protocol === 'redis')
        defined(this.#claims.get(step.role), 'each role with a queue has claims').observe(
          connection.link.from,
          statement,
          sender,
        );
    }
    const mark = this.#inTransaction(step, this.#markOf(step));
    if (mark?.use !== 'enqueue') return mark === undefined ? step : { ...step, queue: mark };
    const access = Footprint.of(step.role, [{ reads: [], writes: [mark.queue.format.name] }]);
    // A library's script, or a transaction, would otherwise count as a write of every key.
    const isOwnScript = mark.queue.format.custom !== undefined && statements.some(isScript);
    if (!mark.isPure || isOwnScript || connection.protocol !== 'redis') access.add(step.access);
    const shape = mark.isPure && connection.protocol === 'redis' ? `enqueue in ${mark.queue.format.name}` : step.shape;
    return { ...step, queue: mark, shape, access, footprint: new Footprint().add(access) };
  }

  #markOf({ exchange, role }: Step): Mark | undefined {
    const statements = exchange.statements.filter(({ text }) => !/^(MULTI|EXEC)$/.test(text));
    for (const queue of this.all.filter((one) => one.role === role)) {
      const uses = statements.map((statement) => queue.format.useOf(statement));
      const use = byPrecedence.find((one) => uses.includes(one));
      const isPure = !uses.includes(undefined);
      if (use === undefined || (!isPure && use !== 'enqueue' && use !== 'fetch')) continue;
      return {
        queue,
        isPure,
        use: use === 'other' && queue.workers.has(exchange.connection.link.from) ? 'upkeep' : use,
      };
    }
    return undefined;
  }

  /**
   * The end of a transaction belongs to the queue if all of its statements do. A Redis transaction arrives whole or in
   * pieces, depending on the timing, so only its EXEC is a step.
   */
  #inTransaction({ exchange: { connection, statements }, kind }: Step, mark: Mark | undefined): Mark | undefined {
    const isRedis = connection.protocol === 'redis';
    const { text } = statements.at(-1)!;
    const isOpen = isRedis ? this.#inMulti.has(connection) : connection.isInTransaction;
    if (text === 'MULTI') this.#inMulti.add(connection);
    if (text === 'EXEC' || text === 'DISCARD') this.#inMulti.delete(connection);
    if (!isOpen) this.#transactions.delete(connection);
    if (!isOpen || kind === 'none') return mark;
    const earlier = this.#transactions.get(connection);
    if (text === 'EXEC' || kind === 'end') return earlier;
    const isMixed = mark === undefined || (earlier === undefined && this.#transactions.has(connection));
    const isStep = mark?.use === 'enqueue' || mark?.use === 'other';
    if (isMixed || (isStep && !isRedis)) this.#transactions.set(connection, undefined);
    else if (earlier?.use !== 'enqueue')
      this.#transactions.set(connection, { ...mark, use: isStep ? mark.use : 'upkeep' });
    // In the transaction of a request or job, it may wait for a lock.
    if (!isRedis) return isMixed && mark?.use === 'upkeep' ? { ...mark, use: 'other' } : mark;
    return mark && { ...mark, use: 'upkeep' };
  }

  #discover(step: Step, statement: Statement, sender: Sender): void {
    const { protocol, link } = step.exchange.connection;
    const earlier = this.#firstCommands.get(link.from) ?? [];
    if (protocol === 'redis' && earlier.length < maxFirstCommands) {
      earlier.push(statement);
      this.#firstCommands.set(link.from, earlier);
    }
    const known = libraries[protocol]?.map((recognize) => recognize(statement, earlier)).find(Boolean);
    if (known !== undefined && known.useOf(statement) !== 'fetch') return;
    const format = known ?? this.#customFormat(step, statement, sender);
    if (format === undefined) return;
    // What the library read during its start may have looked like the poll of a team's own table.
    for (const other of known === undefined ? [] : this.all)
      if (other.role === step.role && other.format.custom === 'table' && format.owns(other.format.name))
        this.#byName.delete(other.name);
    this.#add(new Queue(step.role, format));
  }

  /** Workers may pop overlapping sets of lists. Those form one queue, so that each job and each fetch has only one. */
  #add(queue: Queue): void {
    const { lists = [], custom } = queue.format;
    const [first, ...others] = this.all.filter(
      ({ role, format }) =>
        role === queue.role && format.custom === custom && [...lists].some((list) => format.lists?.has(list)),
    );
    if (first === undefined) {
      if (!this.#byName.has(queue.name)) this.#byName.set(queue.name, queue);
      return;
    }
    for (const { format } of [queue, ...others]) for (const list of format.lists!) first.format.lists!.add(list);
    for (const other of others) {
      first.adoptWorkersOf(other);
      this.#byName.delete(other.name);
    }
  }

  #customFormat(
    { exchange: { connection }, role }: Step,
    statement: Statement,
    sender: Sender,
  ): QueueFormat | undefined {
    const isWorker = this.#topology.roles.some(
      ({ nodes, listens }) => !listens && nodes.includes(connection.link.from),
    );
    // From then on, the statement may be a request's.
    if (this.#hasServed && !isWorker) return undefined;
    const sql = sqlOf(statement, connection.protocol);
    const { from } = connection.link;
    const claims = this.#claims.get(role)!;
    if (sql === undefined && !this.#hasServed) {
      const lists = this.all.filter((one) => one.role === role && one.format.custom === 'list');
      const isBetweenPops = lists.some((list) => list.isBetweenPops(from));
      if (isBetweenPops || sender === 'idle') claims.observeIdle(from, statement, isBetweenPops);
    }
    if (claims.listOf(statement) !== undefined) return undefined;
    const names = sql === undefined ? poppedLists(statement).sort() : [polledTable(sql) ?? []].flat();
    const [name] = names;
    if (name === undefined || libraryData.test(name)) return undefined;
    if (this.all.some((one) => one.role === role && one.format.custom === undefined && one.format.owns(name)))
      return undefined;
    const isDeclared = (this.#declaredIn(role) || []).includes(name);
    const isDedicated = isDeclared || isNamedLikeQueue(name);
    // The start of a server, or a job, may use a table or list once for another reason.
    const isPoll = !this.#hasServed && (sender === 'idle' || isWorker || isDeclared);
    if (sql === undefined) {
      const isWait = statement.text.startsWith('B');
      if (isWait && !this.#hasServed) claims.observeWait(from, names);
      return isWait || isDeclared || (isPoll && sender === 'idle') ? customList(names, claims) : undefined;
    }
    const polls = this.#polls.get(`${role}/${name}`) ?? new Map<string, Sql>();
    const skipsLocked = sql.has('skip locked');
    const isFetch = isDedicated
      ? isPoll || skipsLocked || (isDeclared && polls.size === 0)
      : skipsLocked && !this.#hasServed;
    if (!isFetch) return undefined;
    this.#polls.set(`${role}/${name}`, polls.set(sql.shape, sql));
    return customTable({ table: name, syntax: sql.syntax, polls, isDedicated });
  }

  #declaredIn(role: string): readonly string[] | false {
    return this.#topology.roles.find(({ name }) => name === role)?.service?.queues ?? [];
  }
}
