import { expect, test } from 'vitest';
import { readHistory } from '../../../../../checkers/history/format.ts';
import { prettyEdn } from '../../../../../harness/extensions/maelstrom/cli/edn.ts';
import { resultsOf, Stats } from '../../../../../harness/extensions/maelstrom/cli/results.ts';
import type { MaelstromSettings } from '../../../../../harness/extensions/maelstrom/settings.ts';
import type { VerdictChanges } from '../../../store/sample-run.ts';
import { sampleRun, sampleVerdict } from '../../../store/sample-run.ts';

type Completion = readonly [f: string, type: 'ok' | 'fail' | 'info'];

type Given = VerdictChanges & { readonly limits?: Partial<MaelstromSettings['limits']> };

function results({ limits: some, ...verdict }: Given, ...completions: Completion[]) {
  const read = readHistory('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"fail","f":"read"}');
  if (read.kind !== 'history') throw new Error('malformed history');
  const limits = some ?? {};
  const stats = new Stats();
  stats.add({ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'kill-start' });
  for (const [f, type] of completions)
    for (const event of ['invoke', type] as const) stats.add({ index: 0, time: 0, process: 0, type: event, f });
  const messages = { clients: { sent: 4, received: 3 }, servers: { sent: 7, received: 5 } };
  return resultsOf(
    { record: sampleRun({ messages }), verdict: sampleVerdict(verdict) },
    { history: read.history, stats, limits },
  );
}

test("has Maelstrom's keys and layout", () => {
  const figures = { availability: 0.5, messagesPerOp: { all: 5.5, servers: 3 } };
  expect(prettyEdn(results({ figures }, ['read', 'ok'], ['read', 'info']).map)).toBe(`{:perf {:valid? true},
 :timeline {:valid? true},
 :exceptions {:valid? true},
 :stats {:valid? true,
         :count 2,
         :ok-count 1,
         :fail-count 0,
         :info-count 1,
         :by-f {:read {:valid? true,
                       :count 2,
                       :ok-count 1,
                       :fail-count 0,
                       :info-count 1}}},
 :availability {:valid? true, :ok-fraction 0.5},
 :net {:all {:send-count 11,
             :recv-count 8,
             :msg-count 11,
             :msgs-per-op 5.5},
       :clients {:send-count 4,
                 :recv-count 3,
                 :msg-count 4},
       :servers {:send-count 7,
                 :recv-count 5,
                 :msg-count 7,
                 :msgs-per-op 3.0},
       :valid? true},
 :workload {:valid? true},
 :valid? true}`);
});

const lacking = (...names: string[]): VerdictChanges => ({
  verdict: 'undecided',
  coverage: names.map((name) => ({ name, ok: false, what: `too little: ${name}` })),
});

test('a kind of operation without any success makes a complete run invalid', () => {
  const completions: Completion[] = [
    ['read', 'ok'],
    ['cas', 'fail'],
    ['crash', 'info'],
  ];
  expect(results(lacking('enough cas'), ...completions)).toMatchObject({
    outcome: 'violation',
    remarks: [expect.stringContaining('No cas operation succeeded')],
    map: { ':valid?': false, ':stats': { ':valid?': false } },
  });
  expect(results(lacking('completed'), ...completions).outcome).toBe('undecided');
});

test('a cluster that never became ready is a crash, and its validity is unknown', () => {
  const { outcome, map } = results(lacking('ready'));
  expect([outcome, prettyEdn(map[':valid?']!)]).toEqual(['error', ':unknown']);
  expect(map[':coverage']).toMatchObject({ ':errors': ['too little: ready'] });
});

test('each missed limit invalidates its own part of the results', () => {
  const stableLatenciesMs = { 0: 0, 0.5: 86, 0.95: 170, 0.99: 193, 1: 224 };
  const figures = { availability: 0, messagesPerOp: { all: 9, servers: 9 }, stableLatenciesMs };
  const invalidParts = (limits: NonNullable<Given['limits']>): string[] => {
    const { map } = results({ figures, limits });
    return Object.keys(map).filter((key) => prettyEdn(map[key]!).includes(':valid? false'));
  };
  expect(invalidParts({ availability: 1, messagesPerOp: 9 })).toEqual([':availability']);
  expect(invalidParts({ availability: 1, messagesPerOp: 8 })).toEqual([':availability', ':net']);
  expect(invalidParts({ messagesPerOp: 9, maxStableLatencyMs: 200 })).toEqual([':workload']);
});

test('a rate that was not kept is reported with the verdict, and does not change it', () => {
  const coverage = [{ name: 'rate', ok: true, what: 'achieved 7 of 90' }];
  expect(results({ verdict: 'violation', coverage })).toMatchObject({
    outcome: 'violation',
    remarks: ['Warning: achieved 7 of 90.'],
    map: { ':rate': { ':warning': 'achieved 7 of 90' }, ':valid?': false },
  });
});
