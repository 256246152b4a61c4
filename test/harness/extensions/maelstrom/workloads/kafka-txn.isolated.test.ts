import { describe, expect, test } from 'vitest';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import type { RunRequest } from '../../../../../harness/run/plan.ts';

const run = (file: string, variant: string, request: Partial<RunRequest> & { workload: string }) =>
  simulatedRun({
    system: `maelstrom:${JSON.stringify([`test/testdata/maelstrom/${file}.mjs`, variant])}`,
    environment: 'simulated',
    nemesis: 'none',
    nodes: 2,
    concurrency: '2n',
    rate: 100,
    timeLimit: '3s',
    seed: 1,
    bugs: [],
    options: { rest: '2' },
    ...request,
  });

const partitioned = { nemesis: 'partition', rate: 30, timeLimit: '10s' };

describe('kafka', () => {
  const workload = 'kafka';

  test.each([
    ['correct', {}],
    ['correct', partitioned],
    ['correct', { rate: 5, timeLimit: '40s' }],
    ['sparse', {}],
    ['lagging', {}],
  ])('a %s node passes (case %#)', async (variant, request) => {
    const { verdict } = await run('kafka', variant, { workload, ...request });
    expect(verdict.verdict, verdict.why).toBe('pass');
  });

  test.each([
    ['unshared', /^Two records had the same offset/, /offset \d+ of key "\d+" held both/],
    ['hides-last', /records were lost/, /but no poll returned it, although final polls on every node waited/],
    ['exclusive', /^A poll skipped a record/, /is missing from the final log/],
    ['ignores-offset', /^The offsets of a poll went backwards/, /went back to 0/],
    ['lists-end', /^A committed offset was beyond an unprocessed record/, /a consumer that starts there misses/],
  ])('finds the bug %s', async (variant, headline, why) => {
    const { verdict } = await run('kafka', variant, { workload });
    expect(verdict.diagnosis?.headline).toMatch(headline);
    expect(JSON.stringify(verdict.findings).replaceAll('\\"', '"')).toMatch(why);
  });
});

describe('transactions', () => {
  const lists = 'txn-list-append';
  const registers = 'txn-rw-register';

  test.each([
    [lists, 'arrival-order', 'strict-serializable', { nodes: 1 }],
    [registers, 'arrival-order', 'strict-serializable', { nodes: 1 }],
    [lists, 'arrival-order', 'read-uncommitted', partitioned],
    [registers, 'arrival-order', 'read-committed', partitioned],
    [registers, 'last-write-wins', 'read-committed', partitioned],
  ])('%s in %s satisfies %s', async (workload, variant, isolation, request) => {
    const { verdict } = await run('txn', variant, { workload, isolation, ...request });
    expect(verdict.verdict, verdict.why).toBe('pass');
  });

  test.each([
    [lists, /G0: .*appended/],
    [registers, /G0: .*wrote \d+ to \d+, and n\d ended with/],
  ])('%s finds G0 at read-uncommitted', async (workload, why) => {
    const { verdict } = await run('txn', 'interleaved', { workload, isolation: 'read-uncommitted', nodes: 1 });
    expect(verdict.why).toMatch(why);
  });

  test.each([
    ['drops-writes', /expected \d steps, found \d/],
    ['string-keys', /as step 1, found \["\w+","\d+",/],
    ['alters-writes', /expected \["w",\d+,\d+\] as step \d, found \["w",\d+,0\]/],
  ])('reports a reply that %s', async (variant, why) => {
    const { verdict } = await run('txn', variant, { workload: registers, nodes: 1, timeLimit: '1s' });
    expect(verdict.verdict).toBe('violation');
    expect(verdict.why).toMatch(why);
  });
});
