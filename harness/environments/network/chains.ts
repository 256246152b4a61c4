/** faultline's own iptables chains in a network namespace. Rules in other chains are never changed. */
// Not execa: this runs in a container without node_modules.
import { execFile } from 'node:child_process';

export type Family = 4 | 6;

export const prefix = 'FAULTLINE-';
/** An empty chain that marks a table as created by faultline, so that a later process can also delete it. */
const marker = `${prefix}TABLE`;
const hooks = { filter: ['INPUT', 'OUTPUT'], nat: ['OUTPUT'] };
type Table = keyof typeof hooks;

const counting = `${prefix}COUNT`;
/** An IPv6 header and a TCP header with all options. Data segments without PSH are larger. */
const maxAckBytes = 100;

/** Match the TCP packets without data, on which the other direction of a one-way cut depends. */
export const acknowledgements = [
  `-p tcp --tcp-flags SYN,FIN,RST,PSH,ACK ACK -m length --length 0:${maxAckBytes}`,
  '-p tcp --tcp-flags SYN,ACK SYN,ACK',
];

export interface PacketCount {
  readonly address: string;
  readonly protocol: 'tcp' | 'udp';
  readonly packets: number;
}

/** The chains of one address family. A table is left alone until it needs a rule. */
export class Chains {
  readonly family: Family;
  readonly #program: string;
  readonly #applied = new Map<Table, string>();
  #countingRules: string | undefined;

  /** nftables rules work beside legacy ones. `legacy` needs NET_RAW, and cannot delete a table that it has created. */
  constructor(family: Family, backend: 'nft' | 'legacy' = 'nft') {
    this.family = family;
    this.#program = `${family === 4 ? 'iptables' : 'ip6tables'}-${backend}`;
  }

  /** Atomically replaces the rules of a table. Unchanged rules are skipped, unless `isForced`. */
  async replace(table: Table, rules: readonly string[], isForced = false): Promise<void> {
    if (!isForced && rules.join() === (this.#applied.get(table) ?? '')) return;
    const lines = hooks[table].map((hook) => `:${prefix}${hook} - [0:0]`); // declaring a chain flushes it
    if (!this.#applied.has(table)) {
      if (!(await this.#readTables()).has(table)) lines.push(`:${marker} - [0:0]`);
      lines.push(...hooks[table].map((hook) => `-I ${hook} -j ${prefix}${hook}`));
    }
    await this.#restore(table, [...lines, ...rules]);
    this.#applied.set(table, rules.join());
  }

  /**
   * Counts the outbound packets to these addresses that `match` selects and none of `exceptions` does, also if they are
   * dropped. Call it after the first `replace` of the filter table. Other arguments reset the counts.
   */
  async count(addresses: readonly string[], match: string, exceptions: readonly string[] = []): Promise<void> {
    const rules = [
      ...exceptions.map((exception) => `-A ${counting} ${exception} -j RETURN`),
      ...addresses.flatMap((address) =>
        ['tcp', 'udp'].map((name) => `-A ${counting} -d ${address} -p ${name} ${match}`),
      ),
    ];
    if (rules.join() === this.#countingRules) return;
    const hook = this.#countingRules === undefined ? [`-I OUTPUT -j ${counting}`] : [];
    await this.#restore('filter', [`:${counting} - [0:0]`, ...hook, ...rules]);
    this.#countingRules = rules.join();
  }

  /** The counts that are not zero. */
  async packetCounts(): Promise<PacketCount[]> {
    const saved = await run(`${this.#program}-save`, ['--counters', '--table', 'filter']);
    const rule = new RegExp(`^\\[([1-9]\\d*):\\d+\\] -A ${counting} -d (\\S+)/\\d+ -p (tcp|udp)`, 'gm');
    return Array.from(saved.matchAll(rule), ([, packets, address, protocol]) => ({
      address: address!,
      protocol: protocol as PacketCount['protocol'],
      packets: Number(packets),
    }));
  }

  /** Removes the chains of this process or of an earlier one. */
  async remove(): Promise<void> {
    for (const [table, lines] of await this.#readTables()) {
      const chains = lines.filter((line) => line.startsWith(`:${prefix}`)).map((line) => line.slice(1).split(' ')[0]!);
      if (chains.length === 0) continue;
      const isOnlyOurs = lines.every((line) => line.includes(prefix) || /^:\w+ ACCEPT /.test(line));
      const removals = [
        ...lines.filter((line) => line.includes(` -j ${prefix}`)).map((line) => line.replace('-A', '-D')),
        ...chains.flatMap((chain) => [`-F ${chain}`, `-X ${chain}`]),
      ];
      // Without --noflush, empty input deletes the table.
      await (chains.includes(marker) && isOnlyOurs ? this.#restore(table, [], []) : this.#restore(table, removals));
    }
    this.#applied.clear();
    this.#countingRules = undefined;
  }

  async #readTables(): Promise<Map<string, string[]>> {
    const sections = (await run(`${this.#program}-save`, [])).matchAll(/^\*(\w+)\n(.*?)\nCOMMIT$/gms);
    return new Map([...sections].map(([, table, lines]) => [table!, lines!.split('\n')]));
  }

  #restore(table: string, lines: readonly string[], flags = ['--noflush', '--wait']): Promise<string> {
    return run(`${this.#program}-restore`, flags, [`*${table}`, ...lines, 'COMMIT\n'].join('\n'));
  }
}

function run(program: string, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${program}: ${stderr.trim() || error.message}`));
    });
    child.stdin?.on('error', () => undefined); // reported through the exit status
    child.stdin?.end(input);
  });
}
