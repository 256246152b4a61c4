import { expect, test } from 'vitest';
import { RunProgress } from '../../../../harness/run/attempts/run-progress.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';

const request = { ...defaults, workload: 'set', nemesis: 'kill,partition', seed: 7, bugs: [], options: {} };

/** The raw progress output of a run that ends after its load phase. */
function written(stream: { isTTY: boolean; columns?: number }): string {
  let text = '';
  const write = (chunk: string) => {
    text += chunk;
    return true;
  };
  let nowNs = 0;
  const time = { nowNs: () => nowNs, after: () => ({ cancel: () => undefined }) };
  const progress = new RunProgress(plan(request), '/runs/1', { ...stream, write } as unknown as NodeJS.WriteStream);
  const event = (process: number | 'nemesis', type: 'invoke' | 'ok' | 'info', f: string) =>
    progress.event({ index: 0, time: nowNs, process, type, f });
  progress.phase('start', time);
  progress.phase('ready', time);
  progress.phase('load', time);
  event(0, 'invoke', 'add');
  event(0, 'ok', 'add');
  event('nemesis', 'info', 'kill-start');
  event('nemesis', 'info', 'partition-start');
  event('nemesis', 'info', 'partition-stop');
  nowNs = 4.25e9;
  progress.phase('recover', time);
  progress.end();
  return text;
}

test('prints one line per phase without a terminal', () => {
  expect(written({ isTTY: false })).toBe(
    'seed 7, /runs/1\nload     set with kill,partition for 20 s, 10 clients\nrecover  4.3 s, 1 operation\n',
  );
});

test('on a terminal, updates one line with the active fault and clears it at the end', () => {
  const lines = written({ isTTY: true, columns: 80 }).split('\r\u001b[2K');
  expect(lines).toContain('recover  4.3 s, 1 operation, kill');
  expect(lines.filter((line) => line.includes('\n'))).toEqual(['seed 7, /runs/1\n']);
  expect(lines.at(-1)).toBe('');
});

test('a line never reaches the edge of a narrow terminal', () => {
  const lines = written({ isTTY: true, columns: 20 }).split('\r\u001b[2K');
  expect(lines).toContain('recover  4.3 s, 1 o');
});
