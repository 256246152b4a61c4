import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { linearizable } from '../../../../checkers/linearizability/checker.ts';
import { setFull } from '../../../../checkers/properties/sets/set-full.ts';
import { diagnose } from '../../../../harness/diagnosis/diagnose.ts';
import { factsOf } from '../../../../harness/diagnosis/run-facts.ts';
import { findingRecord } from '../../../../harness/store/run-record.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';
import { sweep } from '../../../checkers/sweep.ts';
import { failedRun } from './failed-runs.ts';
import { Oracle } from './oracle.ts';

const seeds = sweep(80);

test('every line of a story, and its sentence, agrees with the schedule and the history', { timeout: 0 }, async () => {
  const untrue: string[] = [];
  const seen = { operationLines: 0, faultLines: 0, sentencesWithFault: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    const run = await failedRun(seed);
    const history = historyOf(run.events);
    const checker = run.object === 'set' ? setFull() : linearizable('kv');
    const { sentence, story } = diagnose({
      history,
      findings: [findingRecord(checker.check(history, unlimited))],
      facts: factsOf(history, {
        run: { nodes: [...run.nodes], concurrency: 10, phases: [{ name: 'load', startNs: run.beganNs, endNs: 1e12 }] },
        schedule: run,
      }),
    })!;
    const oracle = new Oracle(run);
    if (!oracle.acceptsSentence(sentence)) untrue.push(`seed ${seed}: ${sentence}`);
    for (const line of story) if (!oracle.acceptsLine(line)) untrue.push(`seed ${seed}: ${line.atNs} ${line.text}`);
    seen.operationLines += story.filter(({ operation }) => operation !== undefined).length;
    seen.faultLines += story.filter(
      ({ operation, text }) => operation === undefined && !/ready|leads/.test(text),
    ).length;
    if (/Faults .*: (?!none)/.test(sentence)) seen.sentencesWithFault++;
  }
  if (process.env.FAULTLINE_SWEEP) console.log(seen, `${untrue.length} untrue`);
  expect(untrue).toEqual([]);
  expect(seen.faultLines).toBeGreaterThan(seeds / 2);
  expect(seen.sentencesWithFault).toBeGreaterThan(seeds / 4);
});

test('the oracle rejects a reconnection in the middle of a partition', () => {
  const cut = (from: string, to: string, atMs: number) =>
    ({ kind: 'cut', links: [[from, to]], atMs, untilMs: 900 }) as const;
  const actions = [cut('n1', 'n2', 100), cut('n2', 'n1', 110)];
  const oracle = new Oracle({ nodes: ['n1', 'n2'], beganNs: 0, actions, leaders: [], events: [], wrong: [] });
  const accepts = (ms: number, text: string): boolean => oracle.acceptsLine({ atNs: ms * 1e6, text });
  expect([accepts(100, 'n1 is unable to send to n2'), accepts(900, 'n1 is reconnected')]).toEqual([true, true]);
  expect([accepts(100, 'n1 is partitioned from n2'), accepts(110, 'n1 is reconnected')]).toEqual([false, false]);
});
