/**
 * During a cut, the kernel of a proxy still accepts connections and answers keepalive probes. This finds the nodes whose
 * failure detectors depend on either.
 */

import type { SessionLeader } from '../../support/process-scan.ts';
import type { Links } from '../network/link-capabilities.ts';
import type { ProxyControl } from '../network/proxy-control.ts';
import { socketsOf } from '../network/socket-owners.ts';
import { readSocketTable } from '../network/socket-table.ts';

/** A longer keepalive, such as Go's default of 15 s with nine probes, outlasts a partition. */
const maxKeepaliveMs = 5000;
const sampleIntervalMs = 1000;

export class KernelTimeouts {
  readonly #processes: () => readonly SessionLeader[];
  readonly #control: ProxyControl;
  /** By inode: the longest time that was left on a socket's keepalive timer, and how often it was seen. */
  readonly #timers = new Map<string, { readonly node: string; readonly maxMs: number; readonly samples: number }>();
  #sampling: NodeJS.Timeout | undefined;
  #ofConnects: string | undefined;

  constructor(processes: () => readonly SessionLeader[], control: ProxyControl) {
    this.#processes = processes;
    this.#control = control;
  }

  get description(): string | undefined {
    const timer = [...this.#timers.values()].find(({ maxMs, samples }) => maxMs <= maxKeepaliveMs && samples > 1);
    return this.#ofConnects ?? (timer && `${timer.node} uses TCP keepalive`);
  }

  watching(links: Links): Links {
    return {
      shape: (...args) => links.shape(...args),
      unshape: () => links.unshape(),
      sendProbe: (...args) => links.sendProbe(...args),
      cut: (cut) => {
        clearInterval(this.#sampling);
        if (cut.length > 0) this.#sampling = setInterval(() => this.#sample(), sampleIntervalMs).unref();
        return links.cut(cut);
      },
    };
  }

  async readProxies(): Promise<void> {
    clearInterval(this.#sampling);
    // The exit of the supervisor is reported by itself.
    const [link] = (await this.#control({ do: 'report' }).catch(() => undefined))?.testedByConnecting ?? [];
    this.#ofConnects = link && `${link.from} tests ${link.to} by connecting to it`;
  }

  #sample(): void {
    const owners = new Map(
      this.#processes().flatMap(({ name, pid }) => socketsOf(pid).map((inode) => [inode, name] as const)),
    );
    for (const { inode, keepaliveMs } of readSocketTable('tcp', (row) => owners.has(row.inode))) {
      const node = owners.get(inode);
      const { maxMs = 0, samples = 0 } = this.#timers.get(inode) ?? {};
      if (node !== undefined && keepaliveMs !== undefined)
        this.#timers.set(inode, { node, maxMs: Math.max(maxMs, keepaliveMs), samples: samples + 1 });
    }
  }
}
