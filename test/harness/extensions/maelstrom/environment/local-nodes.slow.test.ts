import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { maelstromSystemName } from '../../../../../harness/extensions/maelstrom/settings.ts';
import { faultline, isAlive, start, summaryOfRun, temporaryStore } from '../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const run = (mistake: string, folder: string, ...more: string[]) => [
  ...['run', '--system', maelstromSystemName('test/testdata/maelstrom/mistakes.mjs', [mistake])],
  ...['--workload', 'echo', '--rate', '50', '--store', join(store.path, folder), ...more],
];

describe('Maelstrom nodes as processes', () => {
  it('are partitioned, killed and paused, and serve again', async () => {
    const faults = ['--nemesis', 'partition,kill,pause', '--nodes', '2', '--time-limit', '5s'];
    const summary = await summaryOfRun(...run('none', 'faults', ...faults).slice(1));
    expect(summary.verdict, summary.why).toBe('pass');
  });

  it('show the output that they did not flush', async () => {
    const { stderr } = await faultline(...run('unflushed', 'unflushed', '--nodes', '1'));
    expect(stderr).toMatch(/flush stdout after each message.* only after its input was closed: \{"src":"n0"/s);
  });

  it('end with the harness, even when they are paused', async () => {
    const harness = start(run('none', 'killed', '--nodes', '2', '--time-limit', '60s'));
    const live = join(store.path, 'killed', '.live');
    const pids = await vi.waitFor(
      () => {
        const file = readdirSync(live).find((name) => name.endsWith('.json'))!;
        const { processes } = JSON.parse(readFileSync(join(live, file), 'utf8'));
        expect(processes).toHaveLength(2);
        return processes.map(({ pid }: { pid: number }) => pid);
      },
      { timeout: 30_000 },
    );
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    harness.child.kill('SIGKILL');
    await vi.waitFor(() => expect([pids.filter(isAlive), readdirSync(live)]).toEqual([[], []]), { timeout: 30_000 });
  });
});
