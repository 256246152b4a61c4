/** faultline's own iptables chains in a network namespace. Rules in other chains are never changed. */
// Not execa: this runs in a container without node_modules.
import { execFile } from 'node:child_process';

export type Family = 4 | 6;

export const prefix = 'FAULTLINE-';
/** An empty chain that marks a table as created by faultline, so that a later process can also delete it. */
const marker = `${prefix}TABLE`;
const hooks = { filter: ['INPUT', 'OUTPUT'], nat: ['OUTPUT'] };
type Table = keyof typeof hooks;

/** The chains of one address family. A table is left alone until it needs a rule. */
export class Chains {
  readonly family: Family;
  readonly #program: string;
  readonly #applied = new Map<Table, string>();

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
