/** Finds the work that the application does, or leaves for later, outside its requests. */
import { roleOf, type Topology } from '../../../../../system-under-test/contract/topology.ts';
import type { Queues } from '../queues/queues.ts';
import type { Sender, Step } from '../traffic/step.ts';
import { type Listing, phrase } from './listing.ts';
import { queueUses } from './queues.ts';

interface Poll {
  readonly role: string;
  readonly names: readonly string[];
  readonly followsRequests: boolean;
}

export class Jobs {
  readonly #topology: Topology;
  /** The nodes that handle requests. */
  readonly #serving: readonly string[];
  /** By shape. A worker may send its statement only once, so they are kept for all races. */
  readonly #polls = new Map<string, Poll>();
  readonly #connected = new Set<string>();
  /** The roles whose statements were scheduled as part of a request. */
  readonly #scheduled = new Set<string>();
  readonly #uses = { enqueue: new Set<string>(), offer: new Set<string>(), read: new Set<string>() };

  constructor(topology: Topology, serving: readonly string[]) {
    this.#topology = topology;
    this.#serving = serving;
  }

  observe({ exchange, role: store, footprint, shape, queue }: Step, sender: Sender): void {
    const { link, protocol } = exchange.connection;
    const { name: role } = roleOf(this.#topology, link.from)!;
    this.#connected.add(role);
    if (queue !== undefined) return;
    const poll = (names: readonly string[]): void => {
      if (!this.#polls.has(shape)) this.#polls.set(shape, { role, names, followsRequests: this.#scheduled.size > 0 });
    };
    const uses = exchange.statements.flatMap((statement) => queueUses(statement, protocol));
    const isUnprompted = sender === 'starting' || sender === 'idle';
    for (const { kind, name } of uses) {
      if (kind === 'await' && isUnprompted) poll([`${store}/${name}`]);
      if (kind !== 'await' && !isUnprompted) this.#uses[kind].add(`${store}/${name}`);
    }
    const touched = [...footprint.reads, ...footprint.writes].map((name) => name.replace(/\/\*$/, ''));
    if (sender === 'idle' && touched.length > 0) poll(touched);
  }

  onClaimed({ exchange, shape }: Step): void {
    this.#scheduled.add(roleOf(this.#topology, exchange.connection.link.from)!.name);
    // What follows a response late looks like idle work at first.
    if (this.#polls.get(shape)?.followsRequests) this.#polls.delete(shape);
  }

  /** Describes the jobs since the last call. In Compose, the ports of a role are not known. */
  take(list: Listing, knowsPorts: boolean, queues: Queues): string[] {
    const { enqueue, offer, read } = this.#uses;
    const known = [...this.#serving, ...queues.workers];
    const unknown = this.#topology.roles
      .filter(({ nodes }) => !nodes.some((node) => known.includes(node)))
      .filter(({ name, listens }) => (knowsPorts && !listens) || this.#connected.has(name))
      .map(({ name }) => name);
    const workers = unknown.map(
      (name) => `jobs of the role ${name}${this.#scheduled.has(name) ? ' that no request waits for' : ''}`,
    );
    // A library starts with statements that precede its first fetch.
    const isOfQueue = (name: string): boolean =>
      queues.all.some(({ role, format }) => format.owns(name.slice(role.length + 1)));
    const unraced = [...this.#polls.values()].filter(
      ({ role, names }) => !unknown.includes(role) && !names.some(isOfQueue),
    );
    const offered = [...offer].filter((name) => !read.has(name) && !enqueue.has(name));
    const polls = Map.groupBy(unraced, ({ role }) => role);
    const found = [
      ...workers,
      ...Array.from(
        polls,
        ([role, own]) => `background work inside ${role}, on ${list(own.flatMap(({ names }) => names))}`,
      ),
      ...phrase('jobs enqueued in', list([...enqueue])),
      ...phrase('any job that consumes', list(offered)),
    ];
    for (const names of [enqueue, offer, read, this.#scheduled]) names.clear();
    return found;
  }
}
