import type { Value } from '../../../../checkers/history/operation.ts';
import { convergent } from '../../../../checkers/properties/registers/convergent.ts';
import { Execution } from './execution.ts';
import type { Simulator } from './simulator.ts';

const nodes = ['n1', 'n2', 'n3'];

/** `branches`: the longest branch wins, as in CouchDB. `timestamps`: the last writer wins. `siblings`: all leaves stay. */
type Design = 'branches' | 'timestamps' | 'siblings';

interface Revision {
  readonly value: number;
  readonly ancestors: ReadonlySet<Revision>;
  readonly timestamp: number;
  readonly hash: number;
}

const noRepair = 'a partition drops changes permanently';
const oldestWins = 'a replaced revision can win';
const losesKey = 'all replicas lose a key';
const corrupts = 'a replica corrupts a value';
const dropsSibling = 'only one sibling is kept';

/** One key on three replicas, which exchange revisions in any order. */
class Document {
  readonly copies = new Map(nodes.map((node) => [node, new Set<Revision>()]));
  readonly acknowledged = new Set<Value>();
  /** The values that an acknowledged write replaced after a client had read them everywhere. */
  readonly outdated = new Set<Value>();
  /** The acknowledged swaps of the latest race. */
  rivals: number[] = [];
  hadConflict = false;
  isolated: string | undefined;
  readonly #execution: Execution;
  readonly #key: string;
  readonly #design: Design;
  readonly #defect: string | undefined;
  #written = 0;
  #clock = 0;

  constructor(execution: Execution, key: string, design: Design, defect: string | undefined) {
    this.#execution = execution;
    this.#key = key;
    this.#design = design;
    this.#defect = defect;
  }

  valuesOn(node: string): number[] {
    return this.#visible(node)
      .map(({ value }) => value)
      .sort();
  }

  read(node: string, reliable = false): void {
    const call = { f: 'read', key: this.#key, node };
    const reply = () => {
      const values = this.valuesOn(node);
      return { value: this.#design === 'siblings' ? values : (values[0] ?? null), result: true };
    };
    this.#execution.call(call, reply, { reliable });
  }

  write(node: string, replacing: readonly number[] = []): void {
    const value = ++this.#written;
    const call = { f: 'write', key: this.#key, value, node };
    this.#execution.call(call, () => this.#store(node, value, this.#visible(node)), {
      onDone: ({ type }) => {
        if (type !== 'ok') return;
        this.acknowledged.add(value);
        for (const old of replacing) this.outdated.add(old);
      },
    });
  }

  /** With branches and siblings, a swap may extend any leaf, also one that has lost. */
  swap(node: string, from: number | null, isInRace = false): void {
    const value = ++this.#written;
    const call = { f: 'cas', key: this.#key, value: [from, value], node };
    const effect = () => {
      const leaves = this.#design === 'timestamps' ? this.#visible(node) : this.#leaves(node);
      const parents = leaves.filter((leaf) => leaf.value === from);
      const holds = from === null ? leaves.length === 0 : parents.length > 0;
      if (holds) this.#store(node, value, parents);
      return { result: holds };
    };
    this.#execution.call(call, effect, {
      onDone: ({ type, result }) => {
        if (type !== 'ok' || !result) return;
        this.acknowledged.add(value);
        if (isInRace) this.hadConflict = this.rivals.push(value) > 1 || this.hadConflict;
      },
    });
  }

  heal(): void {
    this.#execution.settle();
    this.isolated = undefined;
    if (this.#defect === noRepair) return;
    const all = [...this.copies.values()].flatMap((copy) => [...copy]);
    for (const node of nodes) this.copies.set(node, new Set(all));
  }

  #store(origin: string, value: number, parents: readonly Revision[]): undefined {
    const ancestors = new Set(parents.flatMap((parent) => [parent, ...parent.ancestors]));
    const revision = { value, ancestors, timestamp: ++this.#clock, hash: this.#execution.random.below(1e9) };
    this.copies.get(origin)!.add(revision);
    const reachable = origin === this.isolated ? [] : nodes.filter((node) => node !== this.isolated);
    for (const node of reachable) this.#execution.later(() => this.copies.get(node)!.add(revision));
  }

  #leaves(node: string): Revision[] {
    const all = [...this.copies.get(node)!];
    return all.filter((revision) => !all.some(({ ancestors }) => ancestors.has(revision)));
  }

  #visible(node: string): Revision[] {
    const best = (among: Iterable<Revision>, rank: (revision: Revision) => number): Revision[] =>
      [...among].sort((a, b) => rank(b) - rank(a) || b.hash - a.hash).slice(0, 1);
    if (this.#defect === oldestWins) return best(this.copies.get(node)!, () => 0);
    if (this.#design === 'timestamps') return best(this.copies.get(node)!, ({ timestamp }) => timestamp);
    if (this.#design === 'siblings' && this.#defect !== dropsSibling) return this.#leaves(node);
    return best(this.#leaves(node), ({ ancestors }) => ancestors.size);
  }
}

/** Random operations under a partition, which end with a race, with a write after an agreement, or with neither. */
function exercise(execution: Execution, document: Document): void {
  const { random } = execution;
  if (random.chance(0.7)) document.isolated = random.pick(nodes);
  for (let steps = random.below(8); steps > 0; steps--) {
    const node = random.pick(nodes);
    if (random.chance(0.4)) document.read(node);
    else if (random.chance(0.6)) document.write(node);
    else document.swap(node, random.pick([null, ...document.valuesOn(random.pick(nodes))]));
    if (random.chance(0.3)) execution.settle();
    if (random.chance(0.1)) document.heal();
  }
  const ending = random.pick(['race', 'race', 'write', 'write', 'losing branch', 'none']);
  if (ending === 'none') return;
  const [beforeHeal = null] = document.valuesOn(random.pick(nodes));
  document.heal();
  for (const node of nodes) document.read(node, true);
  execution.settle();
  const agreed = document
    .valuesOn('n1')
    .filter((value) => nodes.every((node) => document.valuesOn(node).includes(value)));
  document.isolated = 'n1';
  if (ending === 'write') document.write(random.pick(nodes), agreed);
  else if (ending === 'losing branch') document.swap(random.pick(nodes), beforeHeal);
  else for (const node of ['n1', 'n2']) document.swap(node, agreed[0] ?? null, true);
}

/** Plants the defects that act at the end, and returns whether the final reads will show the defect. */
function shows(defect: string, document: Document): boolean {
  const states = nodes.map((node) => document.valuesOn(node));
  const [values = []] = states;
  if (defect === oldestWins) return values.some((value) => document.outdated.has(value));
  if (defect === dropsSibling) return document.rivals.some((value) => !values.includes(value));
  if (defect === noRepair)
    return new Set(states.map(String)).size > 1 && states.flat().every((value) => document.acknowledged.has(value));
  if (document.acknowledged.size === 0) return false;
  if (defect === losesKey) for (const copy of document.copies.values()) copy.clear();
  else document.copies.set('n2', new Set([{ value: -1, ancestors: new Set(), timestamp: 0, hash: 0 }]));
  return true;
}

const simulator = (name: string, design: Design, defects: readonly string[]): Simulator => ({
  name,
  checker: () => convergent({ siblings: design === 'siblings' }),
  keys: 'independent',
  defects: [noRepair, losesKey, corrupts, ...defects],
  run(random, { defect, complete }) {
    const execution = new Execution(random);
    const documents = Array.from({ length: 6 }, (_, at) => new Document(execution, `k${at}`, design, defect));
    for (const document of documents) exercise(execution, document);
    for (const document of documents) document.heal();
    execution.beginFinalPhase();
    const conclusive = documents.some((document) => (defect ? shows(defect, document) : document.hadConflict));
    for (const document of documents)
      for (const node of nodes) if (complete || random.chance(0.5)) document.read(node, complete);
    execution.settle();
    return { events: execution.events, conclusive };
  },
});

export const convergentSimulators: Simulator[] = [
  simulator('convergent', 'branches', [oldestWins]),
  simulator('convergent timestamps', 'timestamps', [oldestWins]),
  simulator('siblings', 'siblings', [dropsSibling]),
];
