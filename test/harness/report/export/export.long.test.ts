import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunSummary } from '../../../../harness/store/run-summary.ts';
import { faultline, temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());
let run: RunSummary;
const exported = (...args: string[]) => faultline('export', 'latest', '--store', store.path, ...args);

beforeAll(async () => {
  const asked = ['--system', 'raft-kv', '--workload', 'register', '--nemesis', 'partition,kill', '--time-limit', '6s'];
  const bug = ['--bug', 'stale-follower-read', '--seed', '1', '--environment', 'simulated'];
  const { stdout } = await faultline('run', ...asked, ...bug, '--store', store.path, '--json');
  run = JSON.parse(stdout) as RunSummary;
});

test('a Jepsen export of a run, or of one key, gets the same verdict', async () => {
  expect(run.verdict).toBe('violation');
  const check = async (model: string, ...args: string[]) => {
    const path = join(store.path, `${model}.edn`);
    writeFileSync(path, (await exported('--format', 'jepsen', ...args)).stdout);
    return (await faultline('check', path, '--model', model, '--json')).stdout;
  };
  expect(JSON.parse(await check('kv'))).toMatchObject({ verdict: 'violation' });
  const [, key] = /of "(\w+)"/.exec(run.why)!;
  expect(JSON.parse(await check('cas-register', '--key', key!))).toMatchObject({ verdict: 'violation', keys: 1 });
});

interface TraceEvent {
  readonly ph: 'M' | 'X';
  readonly pid: number;
  readonly tid?: number;
  readonly ts: number;
  readonly dur: number;
  readonly name: string;
  readonly args: { readonly name?: string; readonly index?: number };
}

test('the trace has each operation once, on tracks whose slices do not overlap, beside faults and nodes', async () => {
  const { stdout } = await exported('--format', 'perfetto');
  const { traceEvents } = JSON.parse(stdout) as { traceEvents: TraceEvent[] };
  const names = traceEvents.filter(({ name }) => name === 'process_name');
  const slicesOf = (process: string) => {
    const { pid } = names.find(({ args }) => args.name === process)!;
    return traceEvents.filter((event) => event.pid === pid && event.ph === 'X');
  };
  expect(names.map(({ args }) => args.name)).toEqual(['violation', 'faults', 'n1', 'n2', 'n3', 'n4', 'n5', 'clients']);
  const counts = Object.values(run.operations).flatMap((kinds) => Object.values(kinds));
  const operations = slicesOf('clients');
  expect(operations).toHaveLength(counts.reduce((sum, { ok, failed, unknown }) => sum + ok + failed + unknown, 0));
  expect(new Set(operations.map(({ args }) => args.index)).size).toBe(operations.length);
  expect(new Set(operations.map(({ tid }) => tid)).size).toBe(10);
  expect(new Set(slicesOf('faults').map(({ name }) => name))).toEqual(new Set(['partition', 'kill', 'minority']));
  expect(slicesOf('violation')[0]!.name).toBe(run.diagnosis!.headline);
  const tracks = Map.groupBy(
    traceEvents.filter(({ ph }) => ph === 'X'),
    ({ pid, tid }) => `${pid} ${tid}`,
  );
  for (const slices of tracks.values()) {
    const inOrder = slices.sort((a, b) => a.ts - b.ts);
    // Perfetto counts in whole nanoseconds.
    const overlapping = inOrder.filter(({ ts }, at) => {
      const before = inOrder[at - 1];
      return before !== undefined && Math.round((before.ts + before.dur) * 1000) > Math.round(ts * 1000);
    });
    expect(overlapping).toEqual([]);
  }
});

test('rejects invalid arguments', async () => {
  expect(await exported('--format', 'jepsen', '--key', 'nowhere')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining("unknown key 'nowhere'"),
  });
  expect(await exported()).toMatchObject({ code: 64, stderr: expect.stringContaining('missing --format') });
});
