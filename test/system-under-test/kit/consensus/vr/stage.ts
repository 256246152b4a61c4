import type {
  Consensus,
  CoreEvent,
  Effect,
  Entry,
  Journal,
  MemberChange,
  Refusal,
  Snapshot,
} from '../../../../../system-under-test/kit/consensus/consensus.ts';
import type { Message } from '../../../../../system-under-test/kit/consensus/vr/messages.ts';
import { viewstamped } from '../../../../../system-under-test/kit/consensus/vr/protocol.ts';
import type { VrRules } from '../../../../../system-under-test/kit/consensus/vr/rules.ts';

type Persist = Extract<Effect, { kind: 'persist' }>;

interface Actor {
  core: Consensus | null;
  journal: Journal;
  snapshot: Snapshot | null;
  generation: number;
  incarnation: number;
  /** Writes that are not durable yet because the disk is stalled. */
  writes: Persist[];
  busy: boolean;
  held: Extract<Effect, { kind: 'send' }>[];
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

export const timeoutMs = 100;
const stepMs = 5;

/**
 * Replicas driven by a script. Messages arrive immediately on connected links and queue on the others; a write is
 * durable immediately unless the disk is stalled. All replicas have the same timeout.
 */
export class Stage {
  readonly ids: readonly string[];
  /** The entries applied on any replica, by index. */
  readonly applied = new Map<number, Entry>();
  readonly #actors: ReadonlyMap<string, Actor>;
  readonly #rules: VrRules;
  #links: ReadonlySet<string> = new Set();
  #letters: Envelope[] = [];
  readonly #delayed: Envelope[] = [];
  #nowMs = 0;
  #refusal: Refusal | undefined;

  constructor(size: number, rules: VrRules) {
    this.#rules = rules;
    this.ids = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    const { journal } = this.#protocol;
    this.#actors = new Map(
      this.ids.map((id) => [
        id,
        {
          core: null,
          journal: journal(),
          snapshot: null,
          generation: 1,
          incarnation: 0,
          writes: [],
          busy: false,
          held: [],
        },
      ]),
    );
    for (const id of this.ids) this.start(id);
  }

  get #protocol() {
    return viewstamped({ heartbeatMs: 20, minElectionTimeoutMs: timeoutMs, maxEntries: 100 }, this.#rules);
  }

  /** Connects only these replicas from now on, and delivers their queued messages. */
  connect(...groups: readonly (readonly string[])[]): void {
    this.#links = new Set(groups.flatMap((group) => group.flatMap((one) => group.map((other) => `${one}>${other}`))));
    this.#deliver();
  }

  /** Delays the currently queued messages until the script releases them, regardless of the links at that time. */
  delay(): void {
    this.#delayed.push(...this.#letters);
    this.#letters = [];
  }

  arrive(): void {
    for (const { from, to, message } of this.#delayed.splice(0)) this.#feed(to, { kind: 'receive', from, message });
    this.#deliver();
  }

  /** Leaves only the link from the first replica to the second. */
  connectOneWay(from: string, to: string): void {
    this.#links = new Set([`${from}>${to}`]);
    this.#deliver();
  }

  pass(ms: number): void {
    for (const endMs = this.#nowMs + ms; this.#nowMs < endMs; ) {
      this.#nowMs += stepMs;
      for (const id of this.ids) this.#feed(id, { kind: 'tick' });
      this.#deliver();
    }
  }

  /** Proposes to a replica that is, or believes it is, the primary. */
  propose(command: string, ids = this.ids): void {
    for (const id of ids) this.#feed(id, { kind: 'propose', commands: [command] });
    this.#deliver();
  }

  /**
   * Sends an admin command to this replica, which must be the primary. Returns the reason if it is rejected
   * immediately.
   */
  order(id: string, change: MemberChange): Refusal | undefined {
    this.#refusal = undefined;
    this.#feed(id, { kind: 'change-member', id: 1, change });
    this.#deliver();
    return this.#refusal;
  }

  /** Stalls this disk, so that no further write completes. */
  busy(id: string): void {
    this.#actors.get(id)!.busy = true;
  }

  kill(id: string): void {
    Object.assign(this.#actors.get(id)!, { core: null, writes: [], busy: false, held: [] });
  }

  loseDisk(id: string): void {
    this.kill(id);
    const actor = this.#actors.get(id)!;
    actor.generation += 1;
    actor.journal = this.#protocol.journal();
    actor.snapshot = null;
  }

  start(id: string): void {
    const actor = this.#actors.get(id)!;
    actor.incarnation += 1;
    actor.core = this.#protocol.start({
      id,
      members: this.ids,
      restored: { record: actor.journal.whole() as never, snapshot: actor.snapshot },
      generation: actor.generation,
      incarnation: actor.incarnation,
      random: () => 0,
      now: this.#now,
      reached: () => undefined,
    }) as Consensus;
  }

  /** `leader 2`: its role and its view. */
  says(id: string): string {
    const { role, term } = this.#actors.get(id)!.core!.status();
    return `${role} ${term}`;
  }

  get commands(): readonly unknown[] {
    return [...this.applied.values()].flatMap((entry) => (entry.kind === 'command' ? [entry.command] : []));
  }

  get #now() {
    return { monotonicMs: this.#nowMs, wallMs: 0 };
  }

  #feed(id: string, event: CoreEvent): void {
    const { core } = this.#actors.get(id)!;
    for (const effect of core?.step(event, this.#now) ?? []) this.#perform(id, effect);
  }

  #perform(id: string, effect: Effect): void {
    const actor = this.#actors.get(id)!;
    switch (effect.kind) {
      case 'persist':
        actor.writes.push(effect);
        break;
      case 'send':
        actor.held.push(effect);
        break;
      case 'apply':
        for (const entry of effect.entries) this.#apply(id, entry);
        break;
      case 'order-refused':
        this.#refusal = effect.why;
        break;
    }
  }

  #apply(id: string, entry: Entry): void {
    const known = this.applied.get(entry.index) ?? entry;
    if (JSON.stringify(known) !== JSON.stringify(entry))
      throw new Error(`${id} applies ${JSON.stringify(entry)}, others ${JSON.stringify(known)}`);
    this.applied.set(entry.index, entry);
  }

  /** Runs until the cluster is quiescent. */
  #deliver(): void {
    for (;;) {
      for (const id of this.ids) this.#write(id);
      const at = this.#letters.findIndex(({ from, to }) => this.#links.has(`${from}>${to}`));
      if (at === -1) return;
      const [{ from, to, message }] = this.#letters.splice(at, 1) as [Envelope];
      this.#feed(to, { kind: 'receive', from, message });
    }
  }

  #write(id: string): void {
    const actor = this.#actors.get(id)!;
    for (let write = actor.writes[0]; write !== undefined && !actor.busy; write = actor.writes[0]) {
      actor.writes.shift();
      if (write.snapshot !== undefined) actor.journal.cover(write.snapshot, write.keepsLog === true);
      if (write.record !== undefined) actor.journal.add(write.record);
      this.#feed(id, { kind: 'persisted', sequence: write.sequence });
    }
    const { sequence = Number.POSITIVE_INFINITY } = actor.writes[0] ?? {};
    const due = actor.held.filter(({ after }) => after < sequence);
    actor.held = actor.held.filter(({ after }) => after >= sequence);
    for (const { to, message } of due) this.#letters.push({ from: id, to, message: message as Message });
  }
}
