/**
 * Compares the transactions per second of two- and three-phase commit with those of one Raft group. Each has three nodes
 * with real fsync, driven by this process over keep-alive HTTP. A transaction moves money between two of 1,000 accounts.
 * The systems alternate so that they see the same host load; only the ratios are meaningful.
 *
 * usage: node test/bench/commit.ts [--seconds 2] [--rounds 5]
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Pool } from 'undici';
import { systems } from '../../system-under-test/catalogue.ts';
import { startNodes, statusAt, untilFound } from './local-nodes.ts';
import { median, print } from './print.ts';

const { values: args, positionals } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '2' }, rounds: { type: 'string', default: '5' } },
});
const isSmall = positionals.includes('small');
const seconds = isSmall ? 0.5 : Number(args.seconds);
const rounds = isSmall ? 1 : Number(args.rounds);
const connectionCounts = [1, 10, 30] as const;
const accounts = 1000;

const contestants = [
  { name: 'raft-kv', system: 'raft-kv', options: {} },
  { name: 'two-phase-commit', system: 'two-phase-commit', options: {} },
  {
    name: 'two-phase-commit, coordinator=replicated',
    system: 'two-phase-commit',
    options: { coordinator: 'replicated' },
  },
  { name: 'three-phase-commit', system: 'three-phase-commit', options: {} },
] as const;

/** Returns committed transactions per second. Closed-loop connections are spread over `urls`. */
async function load(urls: readonly string[], connections: number, forSeconds: number): Promise<number> {
  const pools = urls.map((url) => new Pool(url, { connections, pipelining: 1 }));
  const endMs = performance.now() + forSeconds * 1000;
  let committed = 0;
  let n = 0;
  const client = async (at: number): Promise<void> => {
    const pool = pools[at % pools.length]!;
    const ask = async (name: string, body: object) => {
      const headers = { 'content-type': 'application/json' };
      const reply = await pool.request({ method: 'POST', path: `/v1/${name}`, body: JSON.stringify(body), headers });
      return { status: reply.statusCode, body: (await reply.body.json()) as { readonly value?: unknown } };
    };
    const session = (await ask('session', {})).body.value;
    for (let seq = 1; performance.now() < endMs; seq++) {
      const from = (7919 * n) % accounts;
      const to = (7919 * n + 1 + (n % 7)) % accounts;
      n++;
      const ops = [
        ['add', `a${from}`, -1],
        ['add', `a${to}`, 1],
      ];
      if ((await ask('txn', { client: session, seq, ops })).status === 200) committed++;
    }
  };
  await Promise.all(Array.from({ length: connections }, (_, at) => client(at)));
  await Promise.all(pools.map((pool) => pool.close()));
  return committed / forSeconds;
}

const scratch = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
const processes: ChildProcess[] = [];
try {
  const ready = [];
  for (const { name, system, options } of contestants) {
    const urls = await startNodes(
      systems[system]!,
      path.join(scratch, name.replaceAll(/\W+/g, '-')),
      processes,
      options,
    );
    // A single group is fastest when requests go straight to its leader. The other systems coordinate on every node.
    const isReady = async (url: string) => ['leader', undefined].includes((await statusAt(url))?.role);
    const first = await untilFound(urls, isReady);
    for (const url of urls) if (system !== 'raft-kv') await untilFound([url], isReady);
    ready.push({ name, urls: system === 'raft-kv' ? [first] : urls });
  }
  const rows = [];
  for (const connections of connectionCounts) {
    const all = ready.map(({ name, urls }) => ({ name, urls, perSecond: [] as number[] }));
    for (const { urls } of all) await load(urls, connections, Math.min(1, seconds));
    for (let round = 0; round < rounds; round++)
      for (const { urls, perSecond } of all) perSecond.push(await load(urls, connections, seconds));
    const [raft] = all;
    for (const { name, perSecond } of all)
      rows.push({
        connections,
        system: name,
        'transactions per second, median': Math.round(median(perSecond)),
        // Alternate by round, since the host's speed varies over time.
        'of raft-kv, median': Number(median(perSecond.map((own, at) => own / raft!.perSecond[at]!)).toFixed(2)),
      });
  }
  print(`transactions over two keys: 3 local nodes with real fsync, ${rounds} rounds of ${seconds} s`, rows);
} finally {
  for (const child of processes) child.kill('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
}
