import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { patternOf } from '../../../harness/diagnosis/association.ts';
import { faultEpisodesOf } from '../../../harness/diagnosis/fault-episodes.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { sentenceOf } from '../../../harness/diagnosis/sentence.ts';
import { integer, pick, randomFrom } from '../../../harness/support/random.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const second = 1e9;
const endNs = 30 * second;

/** Continuous writes and occasional kills that are independent of each other. */
function runOf(seed: number) {
  const random = randomFrom(seed, 'association');
  const times = Array.from({ length: 1500 }, () => integer(random, 0, endNs)).sort((a, b) => a - b);
  const calls = times.flatMap((time, at) => {
    const common = { process: at, f: 'write', value: at, node: pick(random, nodes) };
    return [
      { ...common, type: 'invoke', time },
      { ...common, type: 'ok', time: time + 1e6 },
    ];
  });
  const kills = Array.from({ length: 5 }, (_, turn) => {
    const fromNs = 6 * turn * second + integer(random, 2 * second, 4 * second);
    return { fromNs, toNs: fromNs + integer(random, 0.5 * second, 1.5 * second), node: pick(random, nodes) };
  });
  const notes = kills.flatMap(({ fromNs, toNs, node }) => {
    const note = { process: 'nemesis', type: 'info', value: { target: { nodes: [node] } } };
    return [
      { ...note, f: 'kill-start', time: fromNs },
      { ...note, f: 'kill-stop', time: toNs },
    ];
  });
  const events = [...calls, ...notes].sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const history = historyOf(events as Parameters<typeof historyOf>[0]);
  const facts = { ...factsOf(history, { run: undefined, schedule: undefined }), nodes };
  return { random, history, kills, facts, episodes: faultEpisodesOf(facts) };
}

type Run = ReturnType<typeof runOf>;

const failureOf = ({ history }: Run, ops: readonly number[]) => ({
  kind: 'lost write',
  rank: 0,
  headline: '',
  what: 'lost writes',
  moment: 'acknowledged',
  affected: ops.map((op) => ({
    operation: history.index(op),
    atNs: history.completedNs[op]!,
    node: history.node(op)!,
  })),
  operations: [],
});

const patternFor = (run: Run, ops: readonly number[]) =>
  patternOf(failureOf(run, ops), run.history, run.facts, run.episodes);

describe('associations with faults are found and counted correctly', () => {
  test.each([1, 2, 3, 4, 5, 6, 7, 8])('writes just before a kill, seed %i', (seed) => {
    const run = runOf(seed);
    const { history, kills } = run;
    const isBefore = (op: number): boolean =>
      kills.some(
        ({ fromNs }) => history.completedNs[op]! <= fromNs && fromNs - history.completedNs[op]! < 0.3 * second,
      );
    const lost = [...history.f.keys()].filter(isBefore);
    const pattern = patternFor(run, lost);
    expect(pattern).toMatchObject({ basis: 'common', hypothesis: { relation: 'before' }, fitting: lost.length });
    const nearest = lost.map((op) =>
      Math.min(...kills.map(({ fromNs }) => fromNs - history.completedNs[op]!).filter((ns) => ns >= 0)),
    );
    expect(pattern!.withinNs).toBe(Math.max(...nearest));
    const sentence = sentenceOf({ failure: failureOf(run, lost), pattern, episodes: run.episodes, nodes });
    expect(sentence).toMatch(new RegExp(`^All ${lost.length} were acknowledged within 0.3 s before nodes were killed`));
  });
});

test('the loss of all writes up to a kill is attributed to it, although most were much earlier', () => {
  const run = runOf(1);
  const [, , { fromNs }] = run.kills as [unknown, unknown, { fromNs: number }];
  const lost = [...run.history.f.keys()].filter((op) => run.history.completedNs[op]! <= fromNs);
  const pattern = patternFor(run, lost);
  const sentence = sentenceOf({ failure: failureOf(run, lost), pattern, episodes: run.episodes, nodes });
  expect(sentence).toMatch(/^The last was acknowledged within \d+ ms before n\d was killed at .* s; none after\.$/);
});

test('failures that are independent of faults are rarely attributed to one', () => {
  const runs = 250;
  let named = 0;
  for (let seed = 1; seed <= runs; seed++) {
    const run = runOf(1000 + seed);
    const { random, history } = run;
    // One burst, several, or single ones.
    const bursts = integer(random, 1, 5);
    const ops = Array.from({ length: bursts }, () => integer(random, 0, history.length - 10)).flatMap((from) =>
      Array.from({ length: integer(random, 1, 10) }, (_, at) => from + at),
    );
    const pattern = patternFor(
      run,
      [...new Set(ops)].sort((a, b) => a - b),
    );
    if (pattern !== undefined && pattern.basis !== 'usual' && pattern.hypothesis.relation !== 'node') named++;
  }
  expect(named / runs).toBeLessThan(0.1);
});
