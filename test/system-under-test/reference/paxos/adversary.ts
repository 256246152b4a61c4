import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { NodeId, World } from '../../../../system-under-test/contract/world.ts';
import { seededRandom } from '../../../../system-under-test/kit/world/random.ts';
import { PaxosNode } from '../../../../system-under-test/reference/paxos/node.ts';
import { parseOptions } from '../../../../system-under-test/reference/paxos/options.ts';
import type { PaxosRules } from '../../../../system-under-test/reference/paxos/rules.ts';

/** A violated guarantee, with the responses that the clients received. */
export class SafetyViolation extends Error {
  override readonly name = 'Broken';
}

export interface Tally {
  readonly responses: number;
  readonly crashes: number;
  readonly reached: ReadonlySet<string>;
}

const steps = 250;
const key = 'k';

/** A possible next event: a message arrives, a sync completes or a timer fires. */
interface Pending {
  readonly kind: 'message' | 'sync' | 'timer';
  readonly node: NodeId;
  happen(): void;
}

/**
 * Runs in-memory nodes with one register under a seeded adversary. It picks the next event; drops, duplicates and
 * reorders messages; advances time; and crashes nodes, which lose unsynced data. All responses to clients must agree.
 *
 * @throws SafetyViolation
 */
export async function trial(seed: number, rules: PaxosRules): Promise<Tally> {
  const random = seededRandom(`paxos/${seed}`);
  const below = (end: number): number => Math.floor(random.next() * end);
  const names = Array.from({ length: random.next() < 0.7 ? 3 : 5 }, (_, i) => `n${i + 1}`);
  const disks = new Map(names.map((name) => [name, [] as unknown[]]));
  const nodes = new Map<NodeId, PaxosNode>();
  const handlers = new Map<NodeId, (from: NodeId, message: unknown) => void>();
  const upTo = (most: number): number => random.next() * most;
  const lossy = upTo(0.6);
  const repeating = upTo(0.3);
  const crashing = upTo(0.03);
  const asking = upTo(0.2);
  const reached = new Set<string>();
  let pending: Pending[] = [];
  let nowMs = 0;
  let crashes = 0;

  const worldOf = (node: NodeId): World => {
    let buffered: unknown[] = [];
    return {
      random,
      clock: {
        monotonicMs: () => nowMs,
        wallMs: () => nowMs,
        after(delayMs, run) {
          const atMs = nowMs + delayMs;
          const timer: Pending = {
            kind: 'timer',
            node,
            happen() {
              nowMs = Math.max(nowMs, atMs);
              run();
            },
          };
          pending.push(timer);
          return {
            cancel() {
              pending = pending.filter((other) => other !== timer);
            },
          };
        },
      },
      network: {
        send(to, message) {
          const text = JSON.stringify(message);
          pending.push({ kind: 'message', node: to, happen: () => handlers.get(to)?.(node, JSON.parse(text)) });
        },
        receive: (handler) => void handlers.set(node, handler),
      },
      disk: {
        readLog: async () => [...disks.get(node)!],
        append: (_, record) => void buffered.push(structuredClone(record)),
        sync() {
          const batch = buffered;
          buffered = [];
          return new Promise((resolve) => {
            pending.push({ kind: 'sync', node, happen: () => resolve(void disks.get(node)!.push(...batch)) });
          });
        },
        rewriteLog: () => Promise.reject(new Error('not needed')),
        readFile: () => Promise.reject(new Error('not needed')),
        writeFile: () => Promise.reject(new Error('not needed')),
      },
    };
  };

  const start = async (id: NodeId): Promise<void> => {
    const fatal = (error: Error) => {
      throw error;
    };
    const parts = { id, members: names, world: worldOf(id), rules, options: parseOptions({}), fatal };
    nodes.set(id, await PaxosNode.start({ ...parts, reached: (milestone) => void reached.add(milestone) }));
  };
  const crash = (id: NodeId): Promise<void> => {
    crashes++;
    nodes.get(id)!.stop();
    pending = pending.filter(({ kind, node }) => node !== id || kind === 'message');
    return start(id);
  };

  const proposed: Json[] = [];
  const responses: string[] = [];
  let chosen: Json = null;
  const ask = (id: NodeId, own: Json | null): void => {
    if (own !== null) proposed.push(own);
    const before = chosen;
    const asked = `${id} ${own === null ? 'get' : `propose ${own}`}`;
    void nodes
      .get(id)!
      .decide({ key, own })
      .then((outcome) => {
        if (!outcome.ok) return;
        const { value } = outcome;
        responses.push(`${asked}: ${value}`);
        if (value === null ? before !== null || own !== null : !proposed.includes(value)) broken ??= 'made up';
        if (value !== null && chosen !== null && value !== chosen) broken ??= 'two values';
        chosen ??= value;
      });
  };
  let broken: string | undefined;

  /** Runs everything that the last event triggered. */
  const settle = () => new Promise<void>((resolve) => void setImmediate(resolve));
  const happen = async (next: Pending): Promise<void> => {
    if (!(next.kind === 'message' && random.next() < repeating)) pending = pending.filter((other) => other !== next);
    if (next.kind !== 'message' || random.next() >= lossy) next.happen();
    await settle();
    if (broken !== undefined) throw new SafetyViolation(`seed ${seed}, ${broken}: ${responses.join('; ')}`);
  };

  for (const name of names) await start(name);
  for (let step = 0; step < steps; step++) {
    const dice = random.next();
    const name = names[below(names.length)]!;
    if (dice < crashing) await crash(name);
    else if (dice < crashing + asking) {
      ask(name, random.next() < 0.6 ? step : null);
      await settle();
    } else {
      // Timers fire rarely: usually another event comes first.
      const sooner = pending.filter(({ kind }) => kind !== 'timer');
      const from = sooner.length > 0 && random.next() < 0.97 ? sooner : pending;
      if (from.length > 0) await happen(from[below(from.length)]!);
    }
  }
  return { responses: responses.length, crashes, reached };
}
