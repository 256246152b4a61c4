import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { expandCampaign } from '../../../../harness/campaign/planning/campaign-file.ts';
import { defaultMatrix } from '../../../../harness/campaign/planning/default-matrix.ts';
import { runInChildProcess } from '../../../../harness/run/jobs/child-run.ts';
import { observationsIn } from '../../../../harness/store/observations.ts';
import type { RunSummary } from '../../../../harness/store/run-summary.ts';
import { summaryOfRun } from '../../../support/command-line.ts';
import { nightly, nightlyFor } from '../../../support/nightly.ts';
import { canTrace, scratchDirectory } from './traced.ts';

const system = join(import.meta.dirname, 'servers/system.yaml');
const missing = ['go', 'javac', 'python3'].filter((tool) => spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0);
if (missing.length > 0) console.warn(`the tests of traced servers need ${missing.join(', ')}`);

function run(nemesis: string, timeLimit: string, ...options: string[]): Promise<RunSummary> {
  return summaryOfRun(
    ...`--workload set --rate 50 --seed 1 --nemesis ${nemesis} --time-limit ${timeLimit}`.split(' '),
    `--system=${system}`,
    `--store=${scratchDirectory()}`,
    ...options.flatMap((option) => ['--option', option]),
  );
}

describe.skipIf(!canTrace || (missing.length > 0 && !process.env.CI))(
  'an unchanged server',
  { timeout: 180_000 },
  () => {
    beforeAll(async () => {
      for (const language of ['go', 'java'])
        await execa('sh', [join(import.meta.dirname, 'servers/start.sh'), language]);
    }, 180_000);

    const lost = /was acknowledged.* misses/;
    nightlyFor('java').each([
      ['python', 'wall-clock', 'clock:rewind', lost],
      ['go', 'ack-before-sync', 'power=200ms+500ms', lost],
      // If a later sync succeeds, the lost record leaves a hole in the log.
      ['java', 'ignored-sync-error', 'disk:error', /was acknowledged.* misses|bad checksum/],
    ])('in %s with the bug %s loses writes under %s', async (language, bug, nemesis, symptom) => {
      const summary = await run(nemesis, '6s', `language=${language}`, `bug=${bug}`);
      expect(summary.verdict, summary.why).toBe('violation');
      expect(summary.why).toMatch(symptom);
    });

    // A run takes one variant of `disk`. file-damage.slow.test.ts has `disk:flip` and the bug no-checksum.
    test.each([
      ['clock,power,disk:error,pause', '10s'],
      ['disk:full', '4s'],
    ])('without a bug passes under %s', async (nemesis, timeLimit) => {
      const summary = await run(nemesis, timeLimit, 'language=go');
      expect(summary.verdict, summary.why).toBe('pass');
      expect(JSON.stringify(summary)).toMatch(/n1 terminated with exit code \d+ (during|after) a disk fault/);
    });

    test('loses unsynced data outside its directory too', nightly, async () => {
      const summary = await run('power,disk:error', '4s', 'language=go', 'bug=ack-before-sync', 'data=outside');
      expect(summary.verdict, summary.why).toBe('violation');
    });

    test('passes the default campaign without the tracer, which lists clock as skipped', async () => {
      vi.stubEnv('FAULTLINE_TRACER', 'off');
      onTestFinished(() => void vi.unstubAllEnvs());
      const planned = expandCampaign(defaultMatrix({ system }), 1)
        .flat()
        .find(({ nemesis }) => nemesis === 'clock')!;
      const unit = { kind: 'run', request: { ...planned.request, timeLimit: '2s' }, place: 0 } as const;
      const { result } = await runInChildProcess(unit, scratchDirectory(), new AbortController().signal);
      expect(result).toMatchObject({ summary: { verdict: 'pass', skippedFaults: [{ name: 'clock' }] } });
    });
  },
);

test.skipIf(!canTrace)(
  'a node that exits after its full disk was healed is restarted',
  { timeout: 120_000 },
  async () => {
    const { dir, notes } = await summaryOfRun(
      ...'--workload set --rate 50 --seed 1 --nemesis disk:full --time-limit 4s'.split(' '),
      `--system=${join(import.meta.dirname, 'slow-shutdown/system.yaml')}`,
      `--store=${scratchDirectory()}`,
    );
    const { crashes, recoveredNs, processes } = (await observationsIn(dir))!;
    expect(processes).toContainEqual(expect.objectContaining({ event: 'exit', how: 'exit code 1' }));
    expect(notes).toContainEqual(expect.stringContaining('does not count as a crash'));
    expect([crashes, recoveredNs]).toEqual([[], expect.any(Number)]);
  },
);
