import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { failureLines, matrixLines, undecidedLines } from '../../../../harness/campaign/summary/format.ts';
import { formatCampaign } from '../../../../harness/campaign/summary/summary.ts';
import { filterRuns } from '../../../../harness/report/overview/filter.ts';
import { overviewOf, type RunDot } from '../../../../harness/report/overview/overview.ts';
import { summarizeCell } from '../../../../harness/report/overview/summaries.ts';
import { painter } from '../../../../harness/support/terminal.ts';

const plain = painter(false);

const dot = (changes: Partial<RunDot> = {}): RunDot => ({
  id: 'raft-kv-set-kill/20261120T093630.123Z-1',
  system: 'raft-kv',
  workload: 'set',
  nemesis: 'kill',
  environment: 'local',
  bugs: [],
  seed: 1,
  startedAt: '2026-11-20T09:36:30.123Z',
  verdict: 'pass',
  headline: '',
  kind: '',
  operations: 500,
  command: ['npx', 'faultline', 'run', '--workload', 'set', '--seed', '1'],
  ...changes,
});

const lost = { verdict: 'violation', kind: 'lost write', headline: '3 acknowledged writes were lost' } as const;

describe('the cell of a workload and a fault', () => {
  test.each([
    [[dot(), dot(lost), dot({ verdict: 'error' })], '2 of 3 failed'],
    [[dot(), dot({ verdict: 'error' }), dot({ verdict: 'undecided' })], '1 of 3 failed'],
    [[dot({ verdict: 'undecided' }), dot({ verdict: 'interrupted' })], '2 of 2 undecided'],
    [[dot(), dot()], '2 passed'],
  ])('%#', (runs, words) => {
    expect(summarizeCell(runs)).toBe(words);
  });
});

describe('the matrix', () => {
  test('has a row per workload and a column per fault, even with missing cells', () => {
    const overview = overviewOf([
      dot(lost),
      dot({ nemesis: 'none' }),
      dot({ workload: 'register', nemesis: 'none' }),
      dot({ system: 'etcd', nemesis: 'none' }),
    ]);
    expect(matrixLines(overview, plain).join('\n')).toBe(`raft-kv   kill           none
set       1 of 1 failed  1 passed
register                 1 passed

etcd  none
set   1 passed`);
  });

  test('wraps at 80 columns without losing a cell', () => {
    const nemeses = Array.from({ length: 12 }, (_, i) => `kill,partition:${i}`);
    const lines = matrixLines(overviewOf(nemeses.map((nemesis) => dot({ nemesis, ...lost }))), plain);
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(80);
    for (const nemesis of nemeses) expect(lines.join('\n')).toContain(nemesis);
    expect(lines.join('\n').match(/1 of 1 failed/g)).toHaveLength(12);
  });
});

describe('failures', () => {
  const report = (id: string) => `store/${id}/report.html`;

  test('are listed once, with the story of the smallest run and one command', () => {
    const runs = [
      dot({ ...lost, fault: 'kill', operations: 900 }),
      dot({
        ...lost,
        fault: 'kill',
        id: 'small',
        seed: 7,
        operations: 40,
        bugs: ['no-fsync'],
        story: ['1.000 s  n1 is killed'],
      }),
      dot(),
    ];
    expect(failureLines(overviewOf(runs), report).join('\n')).toBe(`lost write, with kill: 2 runs of raft-kv
  3 acknowledged writes were lost
     1.000 s  n1 is killed
  smallest  set · kill · seed 7 · bug no-fsync · 40 operations
  report    store/small/report.html
  shrink    npx faultline replay store/small --shrink`);
  });

  test('show the shrunk run in place of the original', () => {
    const shrunk = { id: 'tiny', story: ['0.500 s  n2 is paused'], results: ['It needs a pause.'], times: 3 };
    const runs = [dot({ ...lost, story: ['1.000 s  n1 is killed'], shrunk })];
    expect(failureLines(overviewOf(runs), report).slice(2)).toEqual([
      '     0.500 s  n2 is paused',
      '  It needs a pause.',
      '  run       set · kill · seed 1 · 500 operations',
      '  report    store/tiny/report.html',
      '  try fix   npx faultline replay store/tiny --times 3',
    ]);
  });

  test('include a kind that is the headline of no run', () => {
    const crash = { kind: 'node crashed', headline: 'n1 crashed' };
    const leaders = { kind: 'two leaders', headline: 'n1 and n2 both led term 3' };
    const runs = [dot({ ...lost, id: 'both', otherFailures: [crash, leaders] }), dot({ ...lost, ...crash })];
    const text = failureLines(overviewOf(runs), report).join('\n');
    expect(filterRuns(runs, { also: 'two leaders' })).toEqual([runs[0]]);
    expect(text).not.toContain('also node crashed');
    expect(text).toMatch(
      /also two leaders: 1 run of raft-kv \(n1 and n2 both.*\n.*store\/both --shrink --kind 'two leaders'$/,
    );
  });

  test('wrap a long command without changing its shell arguments', () => {
    const option = `reads='it"s' $HOME and ${'more '.repeat(12)}`;
    const command = ['printf', '%s|', '--workload', 'set', '--option', option, '--seed', '1', ...Array(20).fill('--x')];
    const lines = failureLines(overviewOf([dot({ ...lost, command })]), () => undefined);
    const at = lines.findIndex((line) => line.startsWith('  repeat'));
    const typed = lines.slice(at).join('\n').replace('  repeat', '');
    expect(lines.length - at).toBeGreaterThan(2);
    expect(execFileSync('sh', ['-c', typed], { encoding: 'utf8' })).toBe(
      command
        .slice(2)
        .map((word) => `${word}|`)
        .join(''),
    );
  });

  test('escape terminal control sequences from the system', () => {
    const headline = 'key \u001b[2J\r\nx';
    expect(failureLines(overviewOf([dot({ ...lost, headline })]), report).join('')).not.toMatch(/\p{Cc}/u);
  });
});

test('undecided runs are grouped by their reason, within 80 columns', () => {
  const undecided = (seed: number, reads: number) => {
    const headline = `while 'partition' was active, ${reads} read, 0 write, 0 cas succeeded (at least 3 of each needed)`;
    return dot({ verdict: 'undecided', seed, headline });
  };
  const runs = [dot(), dot({ verdict: 'interrupted' }), undecided(18, 99), undecided(19, 7), dot(lost)];
  expect(undecidedLines(runs, () => 'report.html', 1).join('\n')).toBe(`undecided: 2 runs
  while 'partition' was active, 99 read, 0 write, 0 cas succeeded (at least 3 of
  each needed)
  example   set · kill · seed 18
  report    report.html
and 1 undecided run with other reasons, on the page`);
});

test('the report of a run is named only if it was written', () => {
  const store = mkdtempSync(join(tmpdir(), 'faultline-summary-'));
  const run = dot(lost);
  const record = { version: 2 as const, id: 'c', startedAt: '', planned: 1, command: [], runs: [] };
  const output = () => formatCampaign({ store, record, overview: overviewOf([run]) });
  expect(output()).not.toContain('report');
  mkdirSync(join(store, run.id), { recursive: true });
  writeFileSync(join(store, run.id, 'report.html'), '');
  expect(output()).toContain(join(store, run.id, 'report.html'));
  rmSync(store, { recursive: true });
});
