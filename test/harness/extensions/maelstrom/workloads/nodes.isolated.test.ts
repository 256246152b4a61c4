import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { maelstromSystemName } from '../../../../../harness/extensions/maelstrom/settings.ts';
import { type SimulationOptions, simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { runSummary } from '../../../../../harness/report/run-text.ts';
import { defaults, type RunRequest } from '../../../../../harness/run/plan.ts';

/** Runs the workload's test node on virtual time. */
function run(workload: string, args: string[], request: Partial<RunRequest> = {}, options: SimulationOptions = {}) {
  const directory = workload === 'broadcast' ? 'examples' : 'test/testdata';
  const path = fileURLToPath(new URL(`../../../../../${directory}/maelstrom/${workload}.mjs`, import.meta.url));
  const setup = { system: maelstromSystemName(path, args), workload, nemesis: 'partition', nodes: 3, seed: 1 };
  const load = { rate: 15, timeLimit: '5s', bugs: [], options: { rest: '2', latency: '20' } };
  return simulatedRun({ ...defaults, ...setup, ...load, ...request }, options);
}

test.each(['echo', 'unique-ids', 'broadcast', 'g-set', 'g-counter', 'pn-counter', 'lin-kv'])(
  'a correct %s node passes under partitions',
  async (workload) => {
    const { verdict } = await run(workload, []);
    expect(verdict.verdict, verdict.why).toBe('pass');
  },
);

test.each([
  ['echo', 'upper-case', /^expected the echo "Please echo \d+", found "PLEASE/, /^An echo differed from its request/],
  ['unique-ids', 'counter-only', /^id 0 was issued twice/, /duplicate ids were issued$/],
  ['broadcast', 'no-retries', /^message \d+ .* the final read of n\d misses it/, /^\d+ messages are missing from n/],
  ['g-set', 'deaf-n2', /^element \d+ .* the final read of n2 misses it/, /^\d+ elements are missing from n2$/],
  ['g-set', 'strings', /^element "\d+" was read and never added/, /values that were never written$/],
  ['g-counter', 'no-cas', /^a final read shows \d+, but only \d+ is possible/, /wrong total$/],
  ['pn-counter', 'max', /^a final read shows -?\d+, but only -?\d+ is possible/, /wrong total$/],
  ['lin-kv', 'seq-kv', /linearizable/, /^\d+ stale reads/],
])('%s with the bug %s is a violation', async (workload, bug, why, headline) => {
  const { verdict } = await run(workload, [bug]);
  expect(verdict.verdict).toBe('violation');
  expect(verdict.why).toMatch(why);
  expect(verdict.diagnosis?.headline).toMatch(headline);
});

test('lin-kv is decided although many clients time out', async () => {
  const request = { nemesis: 'none', concurrency: '61', rate: 200, timeLimit: '3s' };
  const { verdict } = await run('lin-kv', ['lossy'], request);
  expect(verdict.figures!.availability).toBeLessThan(0.8);
  expect(verdict.verdict, verdict.why).toBe('pass');
});

const line = { nemesis: 'none', timeLimit: '3s' };
const lineOptions = { topology: 'line', latency: '100', rest: '1' };

test('the summary has the figures, and a missed limit is the headline', async () => {
  const outcome = await run('broadcast', [], { ...line, options: { ...lineOptions, 'max-latency': '50' } });
  const { messagesPerOp, stableLatenciesMs } = outcome.verdict.figures!;
  const counts = (f: string) => outcome.history.split(`"type":"invoke","f":"${f}"`).length - 1;
  // Each message crosses two links, and is acknowledged on both.
  expect(messagesPerOp!.servers).toBeCloseTo((4 * counts('broadcast')) / (counts('broadcast') + counts('read')));
  expect(stableLatenciesMs!['1']).toBeLessThanOrEqual(200);
  const summary = runSummary({ run: outcome.record, verdict: outcome.verdict });
  expect(summary).toContain(`Maximum stable latency of ${stableLatenciesMs!['1']} ms is above the limit of 50 ms`);
  expect(summary).toMatch(
    /availability +100%\nmessages per operation +\d\.\d\d between servers.*\nstable latency +median/,
  );
});

test('limits also apply if only the verdict is needed', async () => {
  const { verdict } = await run(
    'lin-kv',
    ['lossy'],
    { ...line, options: { availability: 'total' } },
    { verdictOnly: true },
  );
  expect(verdict).toMatchObject({
    verdict: 'violation',
    why: expect.stringMatching(/^availability of 0\.\d+ is below/),
  });
});
