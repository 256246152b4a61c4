import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { readCampaigns } from '../../../harness/campaign/record/record.ts';
import { storedRuns } from '../../../harness/store/stored-runs.ts';
import { faultline, start, temporaryStore } from '../../support/command-line.ts';

const folder = temporaryStore();
afterAll(() => folder.remove());

function finishedIn(store: string): number {
  const directory = join(store, '.resume');
  const lines = readFileSync(join(directory, readdirSync(directory)[0]!), 'utf8').split('\n');
  return lines.slice(0, -1).filter((line) => 'unit' in JSON.parse(line)).length;
}

const untilFinished = (store: string): Promise<void> =>
  vi.waitFor(() => expect(finishedIn(store)).toBeGreaterThan(0), { timeout: 60_000 });

describe('--resume', () => {
  it('continues a simulation that was killed, to the same digest', async () => {
    const store = join(folder.path, 'seeds');
    const args = ['simulate', '--system', 'snowflake', '--workload', 'unique-ids', '--jobs', '1', '--store', store];
    args.push('--time-limit', '2s', '--rate', '20');
    const killed = start([...args, '--seeds', '1..1000000']);
    await untilFinished(store);
    killed.child.kill('SIGKILL');
    await killed.ended;
    const finished = finishedIn(store);
    const rest = [...args, '--json', '--seeds', `1..${finished + 3}`];
    const resumed = await faultline(...rest, '--resume');
    expect(resumed.stderr).toContain(`resuming after ${finished} finished job`);
    expect(existsSync(join(store, '.resume'))).toBe(false);
    const { seeds, digest, verdict } = JSON.parse((await faultline(...rest)).stdout);
    expect(JSON.parse(resumed.stdout)).toMatchObject({ seeds, digest, verdict });
  });

  it('continues an interrupted campaign with its seeds and its record, and repeats no finished run', async () => {
    const store = join(folder.path, 'runs');
    const file = join(folder.path, 'campaign.yaml');
    const cells = 'systems: snowflake\nworkloads: unique-ids\nnemeses: none\nenvironment: simulated\n';
    writeFileSync(file, `${cells}time-limit: 2s\nrate: 20\nrepeat: 5\n`);
    const interrupted = start(['campaign', file, '--store', store]);
    await interrupted.said('[1/5]');
    interrupted.child.kill('SIGTERM');
    expect((await interrupted.ended).stderr).toContain('repeat the command with --resume');
    const [before] = await readCampaigns(store);
    expect((await faultline('campaign', file, '--store', store, '--resume')).code).toBe(0);
    const [after, ...others] = await readCampaigns(store);
    expect([after!.id, after!.command, after!.runs[0], others]).toEqual([
      before!.id,
      before!.command,
      before!.runs[0],
      [],
    ]);
    const { seed } = after!.runs[0]!;
    expect(after!.runs.map((run) => [run.seed - seed, run.verdict])).toEqual([0, 1, 2, 3, 4].map((at) => [at, 'pass']));
    expect((await storedRuns(store)).filter((run) => run.seed === seed)).toHaveLength(1);
  });
});
