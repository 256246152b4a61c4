// Not execa: this runs in a container without node_modules.
import { execFile } from 'node:child_process';
import type { Address } from '../../../client/http-transport.ts';

const chain = 'FAULTLINE';

/** Manages a dedicated iptables chain, so that cutting and healing links never touches other rules. */
export class Firewall {
  readonly #match: string;

  private constructor(match: string) {
    this.#match = match;
  }

  /**
   * Without `port`, rules match all packets. Replies on outbound connections do not go to the peer port, so with `port`
   * one direction can be cut independently, provided that nodes send only on connections they opened.
   *
   * @throws with the output of iptables if it is unusable here.
   */
  static async open(port?: number): Promise<Firewall> {
    await restore('filter', `:${chain} - [0:0]`, `-I INPUT -j ${chain}`);
    return new Firewall(port === undefined ? '' : `-p tcp --dport ${port} `);
  }

  /** Transparently redirects this user's outbound connections to each address through a local port. */
  static async redirect(
    uid: number,
    routes: readonly { readonly to: Address; readonly through: number }[],
  ): Promise<void> {
    const rules = routes.map(
      ({ to, through }) =>
        `-A ${chain} -p tcp -d ${to.host} --dport ${to.port} -m owner --uid-owner ${uid} -j REDIRECT --to-ports ${through}`,
    );
    await restore('nat', `:${chain} - [0:0]`, `-I OUTPUT -j ${chain}`, ...rules);
  }

  /** Atomically replaces the set of addresses whose packets are dropped. */
  async dropFrom(addresses: readonly string[]): Promise<void> {
    const rules = addresses.map((address) => `-A ${chain} -s ${address} ${this.#match}-j DROP`);
    await restore('filter', `:${chain} - [0:0]`, ...rules); // declaring a chain flushes it
  }
}

const restore = (table: 'filter' | 'nat', ...lines: readonly string[]): Promise<string> =>
  iptables('iptables-restore', ['--noflush', '--wait'], tableInput(table, lines));

/** Input for iptables-restore, which applies all lines atomically. */
export const tableInput = (table: string, lines: readonly string[]): string =>
  [`*${table}`, ...lines, 'COMMIT\n'].join('\n');

/** Runs a program of the iptables family, and resolves to its output. */
export function iptables(program: string, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${program}: ${stderr.trim() || error.message}`));
    });
    child.stdin?.on('error', () => undefined); // reported through the exit status
    child.stdin?.end(input);
  });
}
