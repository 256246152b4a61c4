import { defined } from '../../../contract/defined.ts';
import type { Clock, NodeId } from '../../../contract/world.ts';
import type { PeerCalls } from '../../../kit/node/peer-calls.ts';
import type { ServiceNode } from '../../../kit/service/node.ts';
import type { Change, Copies, Files, WholeChunk } from './copies.ts';
import type { ChunkState, LeaseMachine } from './machine.ts';
import type { Holders, LeaseOperation } from './operation.ts';

/**
 * A request from a primary to the other holders. The response is true if it is on disk and the holder still follows
 * this primary.
 */
export type ReplicationRequest = WholeChunk | Change;

export interface HandoversParts {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly metadata: ServiceNode<LeaseOperation, never>;
  readonly machine: LeaseMachine;
  readonly copies: Copies;
  readonly calls: PeerCalls<ReplicationRequest, boolean>;
}

interface Handover {
  readonly version: number;
  /** Cancels the requests to the other holders. */
  stop: () => void;
}

const activateRetryMs = 200;

/** A new primary copies its replica of the chunk to all new holders. The metadata service then activates them. */
export class Handovers {
  readonly #parts: HandoversParts;
  readonly #open = new Map<number, Handover>();

  constructor(parts: HandoversParts) {
    this.#parts = parts;
  }

  /** Called when a chunk's current or next holders have changed. */
  reconcile(): void {
    for (const [chunk, state] of this.#parts.machine.chunks.entries()) {
      const open = this.#open.get(chunk);
      if (open !== undefined && open.version === state.next?.version) continue;
      open?.stop();
      this.#open.delete(chunk);
      if (this.#isOurs(chunk, state))
        this.#start(chunk, defined(state.next, 'a chunk that is handed over has next holders'));
    }
  }

  stop(): void {
    for (const open of this.#open.values()) open.stop();
    this.#open.clear();
  }

  /** Only a replica for the active holder set, or a later one, has every acknowledged write. */
  #isOurs(chunk: number, { inForce, next }: ChunkState): boolean {
    const localVersion = this.#parts.copies.versionOf(chunk);
    return (
      next !== null &&
      next.nodes[0] === this.#parts.id &&
      localVersion >= inForce.version &&
      localVersion <= next.version
    );
  }

  #start(chunk: number, { version, nodes }: Holders): void {
    const { id, copies, calls } = this.#parts;
    const handover: Handover = { version, stop: () => {} };
    this.#open.set(chunk, handover);
    const whole = { chunk, version, files: copies.filesOf(chunk).map(withOrderReset) };
    // From here on this node accepts no change for the previous holder set, and every such change required its
    // acknowledgement. Sync before sending: otherwise, after a crash, this node could send different content under the
    // same version.
    void copies.replace(whole).then(() => {
      if (this.#open.get(chunk) !== handover) return;
      const missing = new Set(nodes.filter((node) => node !== id));
      const stops = [...missing].map((node) =>
        calls.repeat(node, whole, () => {
          missing.delete(node);
          if (missing.size === 0) this.#activate(chunk, handover);
        }),
      );
      handover.stop = () => {
        for (const stop of stops) stop();
      };
    });
  }

  #activate(chunk: number, handover: Handover): void {
    if (this.#open.get(chunk) !== handover) return;
    const { clock, metadata } = this.#parts;
    handover.stop();
    metadata.update({ op: 'activate', chunk, version: handover.version }, undefined, () => {});
    clock.after(activateRetryMs, () => this.#activate(chunk, handover));
  }
}

/** Resets the order, so that every change by the new primary sorts after this entry. */
const withOrderReset = ([file, { value }]: Files[number]): Files[number] => [file, { value, order: [0, 0] }];
