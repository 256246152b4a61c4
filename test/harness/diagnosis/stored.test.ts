import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { withDiagnosis } from '../../../harness/report/diagnosed.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import type { Action } from '../../../nemesis/actions/action.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';
import { sampleVerdict } from '../store/sample-run.ts';

const history = historyOf([
  { index: 0, time: 1.5e9, process: 0, type: 'invoke', f: 'read', key: 'x' },
  { index: 1, time: 1.6e9, process: 0, type: 'ok', f: 'read', key: 'x', value: 7, node: 'n2' },
]);
const findings = [findingRecord(linearizable('kv').check(history, unlimited))];
const run = { nodes: ['n1', 'n2', 'n3'], phases: [{ name: 'load', startNs: 0, endNs: 5e9 }], concurrency: 1 };
const cut = (from: string, atMs: number) =>
  ({ kind: 'cut', links: [[from, 'n2']], atMs, untilMs: atMs + 2000 }) as const;
const stored = { run, schedule: { leaders: [], actions: [cut('n1', 1000), cut('n3', 1008)] } };

test('links that are cut milliseconds apart are one fault, with the same word in the story and on the timeline', () => {
  const { verdict, spans } = withDiagnosis(history, sampleVerdict({ verdict: 'violation', findings }), stored);
  expect(verdict!.diagnosis!.story.map(({ atNs, text }) => [atNs / 1e6, text])).toEqual([
    [0, '3 nodes are ready'],
    [1008, 'n2 is unable to receive from n1 and n3'],
    [1600, expect.stringContaining('client 0 reads x at n2')],
    [3008, 'n2 is reconnected'],
  ]);
  expect(spans).toMatchObject([{ node: 'n2', text: 'unable to receive from n1 and n3', label: 'cannot receive' }]);
});

test('a report replaces a diagnosis of an earlier revision, and keeps the documented limit', () => {
  const { revision: _, ...current } = diagnose({ history, findings, facts: factsOf(history, stored) })!;
  const expected = { why: 'replicas lag', source: 'the manual' };
  const diagnosis = { ...current, sentence: 'Outdated.', story: [], expected };
  const { verdict } = withDiagnosis(history, sampleVerdict({ verdict: 'violation', findings, diagnosis }), stored);
  expect(verdict!.diagnosis).toMatchObject({ ...current, expected });
});

const kill = (node: string, atMs: number, untilMs: number) => ({ kind: 'kill', node, atMs, untilMs }) as const;

function diagnosedWith(actions: readonly Action[], observations = {}, more: typeof findings = []) {
  const verdict = sampleVerdict({ verdict: 'violation', findings: [...findings, ...more] });
  const diagnosed = withDiagnosis(history, verdict, { run, schedule: { leaders: [], actions }, observations });
  const diagnosis = diagnosed.verdict!.diagnosis!;
  const faults = diagnosis.story.slice(1).filter(({ operation }) => operation === undefined);
  return { ...diagnosis, spans: diagnosed.spans, faults: faults.map(({ atNs, text }) => `${atNs / 1e6} ${text}`) };
}

test('nodes that lose power together share a line, even if they restart at different times', () => {
  const earlier = [100, 200, 300, 400].map(
    (atMs) => ({ kind: 'pause', node: 'n3', atMs, untilMs: atMs + 10 }) as const,
  );
  const losses = [kill('n1', 500, 800), kill('n2', 502, 1200)].map((one) => ({ ...one, power: true }) as const);
  expect(diagnosedWith([...earlier, ...losses]).faults).toEqual([
    '502 n1 and n2 are killed by a power loss',
    '800 n1 is restarted',
    '1200 n2 is restarted',
  ]);
});

test('a start that fails is not called a kill', () => {
  const crashes = [{ node: 'n2', atNs: 1.29e9 }];
  const processes = [0, 0.2e9, 1.55e9].map((atNs) => ({ node: 'n2', atNs, event: 'start' }));
  const actions = [kill('n2', 100, 200), kill('n2', 1300, 1550), kill('n2', 4000, 4500)];
  const crashed = { ...findings[0]!, checker: 'nodes stayed up', details: { crashes } };
  const { faults, spans, sentence, otherFailures } = diagnosedWith(actions, { crashes, processes }, [crashed]);
  expect(faults.filter((line) => line.includes('killed'))).toEqual(['100 n2 is killed', '4000 n2 is killed']);
  expect(sentence).toContain(': none.');
  expect(spans.map(({ text }) => text)).toEqual(['killed', 'down after a crash', 'killed']);
  expect(otherFailures).toMatchObject([{ kind: 'node crashed', headline: 'n2 crashed' }]);
});
