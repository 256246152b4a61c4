/** For each fault that a simulated program can get, a defect strikes before, during and after it. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type SimulatedRun, simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { runTrial } from '../../../../harness/extensions/simulation/seeds/shrink-attempt.ts';
import { epochMs } from '../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { defaults, type RunRequest } from '../../../../harness/run/plan.ts';
import { phaseOf } from '../../../../harness/run/verdict/recorded-run.ts';
import { defined } from '../../../../harness/support/defined.ts';
import { nightlyFor } from '../../../support/nightly.ts';

const requestOf = (fault: string, options = {}): RunRequest => ({
  ...defaults,
  system: join(import.meta.dirname, 'defective/system.yaml'),
  workload: 'register',
  environment: 'simulated',
  nodes: 3,
  rate: 10,
  timeLimit: '9s',
  bugs: [],
  nemesis: `${fault}=1s+2s`,
  seed: 1,
  options,
});

const simulate = (request: RunRequest) => simulatedRun(request, { verdictOnly: true, stopsAtCrash: true });
const checkers = { log: 'no errors in logs', abort: 'nodes stayed up', segfault: 'nodes stayed up' };
const verdictBy = ({ verdict }: SimulatedRun, name: string) =>
  verdict.findings.find(({ checker }) => checker === name)?.verdict;

/** The options for a defect in each phase of the first injection. It strikes a target, unless that cannot run. */
function strikesIn({ record, schedule }: SimulatedRun) {
  const loadMs = defined(phaseOf(record, 'load'), 'the load began').fromNs / 1e6;
  const all = defined(schedule, 'the load began').actions;
  const firstEndMs = defined(all[0], 'the fault was injected').untilMs;
  const actions = all.filter(({ atMs }) => atMs <= firstEndMs);
  const fromMs = Math.min(...actions.map(({ atMs }) => atMs));
  const untilMs = Math.max(...actions.map((action) => action.untilMs));
  const nextMs = all[actions.length]?.atMs ?? Infinity;
  const [target = 'n1'] = actions.flatMap((action) => ('node' in action ? action.node : []));
  const isStopped = (node: string) =>
    actions.some((action) => (action.kind === 'kill' || action.kind === 'pause') && action.node === node);
  const running = [target, ...record.nodes].find((node) => !isStopped(node));
  const strike = (victim: string | undefined, ms: number) => ({
    victim,
    at: String(Math.round(epochMs + loadMs + ms)),
  });
  return {
    before: strike(target, fromMs / 2),
    during: strike(running, (fromMs + untilMs) / 2),
    'at the heal': strike(running, untilMs + 2),
    after: strike(target, Math.min(untilMs + 1500, nextMs - 10)),
  };
}

nightlyFor('link', 'connection-reset', 'power:one', 'stale-leader', 'skewed-leader').each<[string, string[]]>([
  ['partition', []],
  ['link', []],
  ['lost-reply', []],
  ['connection-reset', []],
  ['kill:one', []],
  ['power:one', []],
  ['pause:one', []],
  ['clock:jump', []],
  ['stale-leader', []],
  ['skewed-leader', []],
  ['slow-disk', []],
  // Correct servers abort on a full disk too, so an abort that does not name it is only suspect.
  ['disk:full', ['abort during', 'abort at the heal']],
])('%s leaves %j without proof', async (fault, expected) => {
  const control = await simulate(requestOf(fault));
  expect(Object.values(checkers).map((name) => verdictBy(control, name))).toEqual(['pass', 'pass', 'pass']);
  const excused: string[] = [];
  for (const [phase, strike] of Object.entries(strikesIn(control)))
    for (const [defect, checker] of Object.entries(checkers)) {
      const run = await simulate(requestOf(fault, { ...strike, defect }));
      if (verdictBy(run, checker) === 'violation') continue;
      excused.push(`${defect} ${phase}`);
      const kinds = run.verdict.doubts.map(({ kind }) => kind);
      expect(kinds, `${defect} ${phase}`).toContain('unexplained-exit');
      expect(run.observations.recoveredNs).toBeDefined();
    }
  expect(excused).toEqual(expected);
});

test('a crash that its fault does not excuse has a time for shrinking', async () => {
  const { after } = strikesIn(await simulate(requestOf('disk:full')));
  const { violations } = await runTrial({
    kind: 'trial',
    request: requestOf('disk:full', { ...after, defect: 'abort' }),
  });
  expect(violations.find(({ checker }) => checker === checkers.abort)?.atMs).toBeGreaterThan(3000);
});
