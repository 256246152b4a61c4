import { deletedKeys } from '../../../../checkers/properties/sets/deleted-keys.ts';
import { Execution } from './execution.ts';
import type { Simulator } from './simulator.ts';

const nodes = ['n1', 'n2', 'n3'];

/** One key with asynchronous replication. A replica acknowledges and ignores the delete of a key that it lacks. */
class ReplicatedKey {
  readonly copies = new Map<string, 'value' | 'tombstone'>();
  /** What the clients were promised. */
  promised: 'nothing' | 'value' | 'absence' = 'nothing';
  readonly #execution: Execution;
  readonly #key: string;
  readonly #seenOn = new Set<string>();
  #isDeleting = false;

  constructor(execution: Execution, key: string) {
    this.#execution = execution;
    this.#key = key;
  }

  write(node: string): void {
    const call = { f: 'write', key: this.#key, value: 1, node };
    this.#execution.call(call, () => this.#replicate(node, 'value'), {
      onDone: ({ type }) => {
        if (type === 'ok' && !this.#isDeleting) this.promised = 'value';
      },
    });
  }

  read(node: string, reliable = false): void {
    const call = { f: 'read', key: this.#key, node };
    this.#execution.call(call, () => ({ value: this.copies.get(node) === 'value' ? 1 : null }), {
      reliable,
      onDone: ({ value }) => value === 1 && this.#seenOn.add(node),
    });
  }

  delete(node: string): void {
    const isInformed = this.promised === 'value' && this.#seenOn.has(node);
    this.#isDeleting = true;
    this.promised = 'nothing';
    const call = { f: 'delete', key: this.#key, node };
    this.#execution.call(call, () => (this.copies.has(node) ? this.#replicate(node, 'tombstone') : undefined), {
      onDone: ({ type }) => {
        if (type === 'ok' && isInformed) this.promised = 'absence';
      },
    });
  }

  #replicate(origin: string, state: 'value' | 'tombstone'): undefined {
    const apply = (node: string) => this.copies.get(node) !== 'tombstone' && this.copies.set(node, state);
    apply(origin);
    for (const node of nodes) this.#execution.later(() => apply(node));
  }
}

export const deletesSimulator: Simulator = {
  name: 'deleted-keys',
  checker: deletedKeys,
  keys: 'independent',
  defects: ['one replica loses a tombstone', 'one replica loses a value'],
  run(random, { defect, complete }) {
    const execution = new Execution(random);
    const keys = Array.from({ length: 12 }, (_, at) => new ReplicatedKey(execution, `k${at}`));
    for (const key of keys) {
      key.write(random.pick(nodes));
      if (random.chance(0.5)) execution.settle();
      const node = random.pick(nodes);
      key.read(node);
      if (random.chance(0.5)) execution.settle();
      if (random.chance(0.7)) key.delete(random.chance(0.7) ? node : random.pick(nodes));
      key.read(random.pick(nodes));
    }
    execution.beginFinalPhase();
    const losesValue = defect?.endsWith('value');
    const witness = keys.find(({ promised }) => promised === (losesValue ? 'value' : 'absence'));
    if (defect) witness?.copies.set(random.pick(nodes), losesValue ? 'tombstone' : 'value');
    for (const key of keys) for (const node of nodes) if (complete || random.chance(0.5)) key.read(node, complete);
    execution.settle();
    return { events: execution.events, conclusive: witness !== undefined };
  },
};
