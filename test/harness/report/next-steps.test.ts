import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { commandsOf } from '../../../harness/report/data/commands.ts';
import { overloadOf } from '../../../harness/report/data/warnings.ts';
import { similarFailures } from '../../../harness/report/similar-failures.ts';
import { condition } from '../../../harness/store/conditions.ts';
import { files } from '../../../harness/store/names.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';
import { sampleDiagnosis } from './sample-diagnosis.ts';

let store: string;
beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'faultline-next-steps-'));
});
afterEach(() => rm(store, { recursive: true, force: true }));

test('similar failures are sibling runs of the same kind, newest first', async () => {
  const write = async (name: string, text: string): Promise<void> => {
    await mkdir(join(store, name));
    await writeFile(join(store, name, files.verdict), text);
  };
  const failed = (kind: string, headline: string): string =>
    JSON.stringify(sampleVerdict({ verdict: 'violation', diagnosis: sampleDiagnosis({ kind, headline }) }));
  await write('20260101T000000.000Z-1', failed('stale read', 'first'));
  await write('20260102T000000.000Z-2', failed('lost write', 'another kind'));
  await write('20260103T000000.000Z-3', 'cut sho');
  await write('20260104T000000.000Z-4', failed('stale read', 'second'));
  await write('20260105T000000.000Z-5', failed('stale read', 'this run itself'));
  const similar = await similarFailures(join(store, '20260105T000000.000Z-5'), 'stale read');
  expect(similar.map(({ headline }) => headline)).toEqual(['second', 'first']);
  expect(similar[0]!.href).toBe('../20260104T000000.000Z-4/report.html');
});

describe('commands', () => {
  const verdict = sampleVerdict({ verdict: 'violation' });
  const run = (...rest: string[]) => sampleRun({ command: ['npx', 'faultline', 'run', '--workload', 'set', ...rest] });
  const offered = (report: Parameters<typeof commandsOf>[0]): string[] =>
    commandsOf(report).map(({ command }) => command.slice(2).join(' '));

  test('a failure on virtual time can be shrunk, and one on real processes can be replayed', () => {
    const simulated = { ...run('--environment', 'simulated', '--seed', '7'), environment: 'simulated' };
    expect(offered({ run: simulated, verdict })).toContain('simulate --workload set --seeds 7');
    const replay = ['npx', 'faultline', 'replay', 'store/x'];
    expect(offered({ run: run('--seed', '7'), verdict, replay })).toContain('replay store/x --times 10');
  });

  test('an undecided run gets a longer time limit', () => {
    const short = { ...run('--time-limit', '15s', '--seed', '7'), timeLimitMs: 15_000 };
    const undecided = sampleVerdict({ verdict: 'undecided' });
    expect(offered({ run: short, verdict: undecided })[0]).toBe('run --workload set --time-limit 30s --seed 7');
  });

  test('an undecided run with a low rate also gets a higher rate', () => {
    const slow = { ...run('--rate', '1', '--time-limit', '3s', '--seed', '7'), timeLimitMs: 3000, rate: 1 };
    const undecided = sampleVerdict({ verdict: 'undecided' });
    expect(offered({ run: slow, verdict: undecided })[0]).toBe(
      'run --workload set --rate 100 --time-limit 20s --seed 7',
    );
  });

  test('an unmatched trigger is blamed on neither the time limit nor an overload', () => {
    const short = run('--time-limit', '15s');
    const busy = { ...condition('rate'), ok: true, what: 'the CPUs were busy', cause: 'overload' } as const;
    const unmatched = { ...condition('fault-trigger', 'kill'), ok: false, what: 'no line', cause: 'missed' } as const;
    const undecided = sampleVerdict({ verdict: 'undecided', coverage: [busy, unmatched] });
    expect(offered({ run: short, verdict: undecided })).toEqual(['run --workload set --time-limit 15s']);
    expect(overloadOf(undecided, short)).toBeUndefined();
    expect(overloadOf({ ...undecided, coverage: [busy] }, short)?.what).toBe(busy.what);
  });

  test('an imported history has none', () => {
    expect(offered({ run: undefined, verdict })).toEqual([]);
  });
});
