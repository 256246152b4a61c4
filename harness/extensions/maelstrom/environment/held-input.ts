import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { NodeHost } from '../../../environments/cluster/stdio.ts';

/** A node may need its peers to finish `init`, so their messages are not held for longer than this. */
const maxHoldMs = 5000;

/** Holds back the messages of peers until a node has answered `init`, because many nodes handle messages concurrently. */
export class HeldInput {
  readonly #host: NodeHost;
  readonly #held = new Map<NodeName, string>();
  #timer: { cancel(): void } | undefined;

  constructor(host: NodeHost, nodes: readonly NodeName[]) {
    this.#host = host;
    for (const node of nodes) this.#held.set(node, '');
  }

  write(node: NodeName, text: string): void {
    const held = this.#held.get(node);
    if (held === undefined) this.#host.write(node, text);
    else {
      this.#held.set(node, held + text);
      this.#timer ??= this.#host.time.after(maxHoldMs, () => {
        for (const waiting of this.#held.keys()) this.release(waiting);
      });
    }
  }

  release(node: NodeName): void {
    const held = this.#held.get(node);
    this.#held.delete(node);
    if (held) this.#host.write(node, held);
  }

  close(): void {
    this.#timer?.cancel();
  }
}
