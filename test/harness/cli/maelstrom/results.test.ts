import { expect, test } from 'vitest';
import { judge } from '../../../../checkers/checker.ts';
import { readHistory } from '../../../../checkers/history/format.ts';
import { prettyEdn } from '../../../../harness/cli/maelstrom/edn.ts';
import { resultsOf, Stats } from '../../../../harness/cli/maelstrom/results.ts';
import { figuresOf, withinLimits } from '../../../../harness/run/verdict/figures.ts';
import { findingRecord, type VerdictRecord } from '../../../../harness/store/run-record.ts';
import { defaultMaelstromSettings, type MaelstromSettings } from '../../../../system-under-test/contract/maelstrom.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

type Completion = readonly [f: string, type: 'ok' | 'fail' | 'info'];

function results(verdict: Partial<VerdictRecord>, ...completions: Completion[]) {
  const stats = new Stats();
  stats.add({ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'kill-start' });
  for (const [f, type] of completions)
    for (const event of ['invoke', type] as const) stats.add({ index: 0, time: 0, process: 0, type: event, f });
  const messages = { clients: { sent: 4, received: 3 }, servers: { sent: 7, received: 5 } };
  return resultsOf({ record: sampleRun({ messages }), verdict: sampleVerdict(verdict) }, stats);
}

test("has Maelstrom's keys and layout", () => {
  const stableLatenciesMs = { 0: 0, 0.5: 86, 0.95: 170, 0.99: 193, 1: 224 };
  const figures = { availability: 0.5, messagesPerOp: { all: 5.5, servers: 3 }, stableLatenciesMs };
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
 :workload {:valid? true,
            :stable-latencies {0 0, 0.5 86, 0.95 170, 0.99 193, 1 224}},
 :valid? true}`);
});

const lacking = (...names: string[]): Partial<VerdictRecord> => ({
  verdict: 'undecided',
  vacuity: names.map((name) => ({ name, ok: false, what: '' })),
});

test('a kind of operation without any success makes a complete run invalid', () => {
  const completions: Completion[] = [
    ['read', 'ok'],
    ['cas', 'fail'],
    ['crash', 'info'],
  ];
  expect(results(lacking('enough cas'), ...completions)).toMatchObject({
    outcome: 'violation',
    neverOk: ['cas'],
    map: { ':valid?': false, ':stats': { ':valid?': false } },
  });
  expect(results(lacking('completed'), ...completions).outcome).toBe('undecided');
});

test('a cluster that never became ready is a crash, and its validity is unknown', () => {
  const { outcome, map } = results(lacking('ready'));
  expect([outcome, prettyEdn(map[':valid?']!)]).toEqual(['error', ':unknown']);
});

test('each missed limit invalidates its own part of the results', () => {
  const messages = { clients: { sent: 0, received: 0 }, servers: { sent: 9, received: 9 } };
  const read = readHistory('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"fail","f":"read"}');
  if (read.kind !== 'history') throw new Error('malformed history');
  const invalidParts = (limits: Partial<MaelstromSettings['limits']>): string[] => {
    const all = { ...defaultMaelstromSettings.limits, ...limits };
    const checkers = withinLimits(all, figuresOf(read.history, messages, []), true);
    const findings = judge(checkers, read.history, { timeMs: 1, memoryBytes: 2 ** 30, now: () => 0 }).map(
      findingRecord,
    );
    const { map } = results({ findings });
    return Object.keys(map).filter((key) => prettyEdn(map[key]!).includes(':valid? false'));
  };
  expect(invalidParts({ availability: 1, messagesPerOp: 9 })).toEqual([':availability']);
  expect(invalidParts({ availability: 1, messagesPerOp: 8 })).toEqual([':availability', ':net']);
});
