import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { CrashSearchResult } from '../../../../../harness/report/overview/crash-search.ts';
import { faultline } from '../../../../support/command-line.ts';
import { nightly } from '../../../../support/nightly.ts';
import { canTrace, scratchDirectory } from '../../../environments/tracer/traced.ts';

const store = `--system=${join(import.meta.dirname, '../../../../../examples/crash-points/store.yaml')}`;
const logServer = `--system=${join(import.meta.dirname, '../../../environments/tracer/servers/system.yaml')}`;

async function json(...args: string[]) {
  const { stdout, stderr, code: exitCode } = await faultline(...args, '--json', `--store=${scratchDirectory()}`);
  if (stdout === '') throw new Error(stderr);
  return { ...JSON.parse(stdout), exitCode };
}

const crash = (...args: string[]): Promise<CrashSearchResult & { exitCode: number; page: string }> =>
  json('crash', '--jobs=2', '--seed=1', ...args);

const steadySync = 'load: before the sync of log-* (after its write) #20';
const snapshotRename = 'load: before the rename of snapshot.tmp to snapshot (after its sync) #2';

describe.runIf(canTrace)('crash points', { timeout: 300_000 }, () => {
  const planted = [
    ['reply-before-sync', 'power', steadySync, 'lost write'],
    ['non-atomic-first-start', 'kill', 'start: before the write to meta (after its creation)', 'failed first start'],
    [
      'repair-in-place',
      'kill',
      `${steadySync} then recovery: before the write to log-* (after its truncation)`,
      'lost write',
    ],
    ['ignore-snapshot-error', 'disk:error', snapshotRename, 'lost write'],
    ['snapshot-in-place', 'kill', 'load: before the write to snapshot (after its truncation)', 'failed restart'],
    [
      'append-after-torn-record',
      'kill',
      'load: before the write to log-* (after its write) #2',
      'lost write|failed restart',
    ],
    ['unlink-before-rename', 'kill', snapshotRename, 'lost write'],
    ['early-log-deletion', 'kill', snapshotRename, 'lost write'],
    [
      'rename-before-sync',
      'power',
      'load: before the sync of snapshot (after its rename) [empty-rename]',
      'failed restart',
    ],
    ['reject-torn-record', 'kill', 'load: before the write to log-* (after its write)', 'failed restart'],
    ['reject-empty-segment', 'kill', 'load: before the write to log-* (after its creation)', 'failed restart'],
  ];
  const runAt = (nemesis: string, at: string, ...more: string[]) =>
    json('run', store, '--workload=set', '--rate=200', `--nemesis=${nemesis}`, `--at=${at}`, ...more);

  test.for(planted)('expose %s', async ([bug, nemesis, at, kind]) => {
    const { diagnosis, why, notes } = await runAt(nemesis!, at!, `--option=bug=${bug}`);
    expect(kind!.split('|'), why).toContain(diagnosis?.kind);
    expect(String(notes).includes('assumes that the system starts')).toBe(kind === 'failed first start');
  });

  test('a run that does not reach its point is undecided', async () => {
    const result = await runAt('kill', 'load: before the sync of typo', '--time-limit=200ms');
    expect(result).toMatchObject({ exitCode: 2, why: expect.stringContaining('no node reached the point') });
  });

  test('a search finds a bug of an admin action, and prints a command that repeats it', async () => {
    const junit = join(scratchDirectory(), 'junit.xml');
    const at = '--at=admin compact: before the write to log-* (after its truncation)';
    const { findings, exitCode, why } = await crash(
      store,
      '--option=bug=compact-in-place',
      at,
      '--occurrences=2',
      '--time-limit=1s',
      `--junit=${junit}`,
    );
    expect(
      findings.map(({ title }) => title),
      why,
    ).toEqual(['lost write in admin compact, at log-*']);
    expect(findings[0]!.explanation.join('\n')).toMatch(
      /truncate log-\d+ .*\n {2}> KILL before: append .*\n(.*\n)?lost writes:\n +client/,
    );
    expect(findings[0]!.example.command.join(' ')).toMatch(/run .* --nemesis kill --at admin compact: before/);
    expect(readFileSync(junit, 'utf8')).toMatch(/<failure.*KILL before/s);
    expect(exitCode).toBe(1);
  });

  test('the correct store passes those points under every fault', nightly, async () => {
    const { verdict, why, points } = await crash(
      store,
      '--nemesis=all',
      '--at=the sync of log-*.tmp',
      '--time-limit=1s',
    );
    expect(verdict, why).toBe('pass');
    expect(new Set(points.map(({ name }) => name.split(':')[0]))).toEqual(new Set(['admin compact', 'recovery']));
    expect(points[0]!.effects).toEqual(expect.arrayContaining(['kill', 'lose-all', 'error']));
  });

  test('a file outside the directory has points too', async () => {
    const at = '--at=load: before the sync of ../records (after its write) #3';
    const settings = ['--option=data=outside', '--workload=set', '--nemesis=power'];
    const { verdict, why } = await json('run', logServer, ...settings, at);
    expect(verdict, why).toBe('pass');
  });

  const raftAt = (phase: string, ...more: string[]) => {
    const at = `--at=${phase}: before the sync of log.log (after its write) #2`;
    return json('run', '--system=raft-kv', '--nodes=3', '--workload=set', '--rate=100', at, ...more);
  };

  test('a crash of all nodes shows what replication hides', async () => {
    // The nodes flush in any order. A point without a role stops all at the first flush, so no disk has the writes.
    const { diagnosis, crash: record, why } = await raftAt('load', '--nemesis=power:all', '--bug=ack-before-fsync');
    expect(diagnosis?.kind, why).toBe('lost write');
    expect(record.crashes[0].nodes).toHaveLength(3);
  });

  test('a correct cluster survives the crash of a follower', async () => {
    const { verdict, crash: record, why } = await raftAt('load on follower', '--nemesis=power');
    expect(verdict, why).toBe('pass');
    expect(record.crashes[0].nodes).toHaveLength(1);
  });
});
