import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { faultline, summaryOfRun } from '../../../../support/command-line.ts';
import { canTrace, scratchDirectory } from '../../../environments/tracer/traced.ts';

const server = `--system=${join(import.meta.dirname, 'server/system.yaml')}`;
const runAt = (at: string, ...more: string[]) =>
  summaryOfRun('--workload=set', '--rate=200', `--at=${at}`, `--store=${scratchDirectory()}`, ...more);
const rename = 'load: before the rename of sets.** to sets (after its sync)';

describe.runIf(canTrace)('crash points', () => {
  test('have one name for all temporary files', async () => {
    const { stdout, stderr } = await faultline(
      'crash',
      server,
      '--list',
      '--time-limit=200ms',
      `--store=${scratchDirectory()}`,
    );
    const points = stdout.trim().split('\n');
    expect(points, stderr).toContain(rename);
    expect(points.filter((point) => /sets\.(?!\*\*)/.test(point))).toEqual([]);
  });

  test('expose a server that stops syncing after a restart, and blame the second power loss', async () => {
    const { diagnosis, why } = await runAt(
      `${rename} #3`,
      server,
      '--nemesis=power',
      '--option=mode=unsynced-after-restart',
    );
    expect(diagnosis, why).toMatchObject({ kind: 'lost write', followsRecovery: true });
    expect(diagnosis!.crashTrace).toContain('After the load, the node lost power and restarted once more.');
  });

  test('do not blame a node that Ctrl-C has killed in its restart', async () => {
    const summary = await runAt(`${rename} #3`, server, '--nemesis=kill', '--option=mode=interrupted-restart');
    expect(summary).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('stopped by SIGINT') });
    expect(summary.crash!.crashes).toHaveLength(1);
    expect(summary.crash!.failure).toBeUndefined();
  });

  test('expose a leader that counts its unsynced copy, if a minority restarts late', async () => {
    const at = 'load on leader: before the sync of log.log (after its write) #20 then a minority restarts late';
    const args = ['--system=raft-kv', '--nodes=3', '--nemesis=power:all', '--bug=leader-counts-unsynced-self'];
    const { diagnosis, crash, why } = await runAt(at, ...args);
    expect(diagnosis?.kind, why).toBe('lost write');
    expect(crash!.crashes[0]!.late).toHaveLength(1);
  });
});
