import { describe, expect, test } from 'vitest';
import { requestForBug } from '../../../../harness/cli/bug-request.ts';
import { withObservedLeaders } from '../../../../harness/extensions/simulation/seeds/observed-leaders.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../../../harness/extensions/simulation/seeds/swarm.ts';
import type { RunRequest } from '../../../../harness/run/plan.ts';
import { type Schedule, serialiseSchedule } from '../../../../harness/store/schedule/schedule.ts';
import { withLeader } from '../../../../harness/store/schedule/swap-leader.ts';
import { parseSchedule } from '../../../../harness/store/schedule-file.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { sweep } from '../../../checkers/sweep.ts';
import { nightly } from '../../../support/nightly.ts';
import { clientHistory } from '../../environments/simulation.ts';

async function replay(request: RunRequest, hasLeaders = true): Promise<void> {
  const first = await simulatedRun(request);
  expect(first.schedule!.leaders.length > 0).toBe(hasLeaders);
  const read = parseSchedule(serialiseSchedule(first.schedule!));
  expect(read).toEqual({ schedule: first.schedule });
  const again = await simulatedRun(request, { schedule: (read as { schedule: Schedule }).schedule });
  expect(clientHistory(again.history)).toEqual(clientHistory(first.history));
  // The replay does not query the leader.
  expect({ ...again.schedule, leaders: [] }).toEqual({ ...first.schedule, leaders: [] });
}

describe('replaying a recorded schedule reproduces the client history and its times:', () => {
  test.each([...Array(sweep(4)).keys()])('seed %i of a swarm', (seed) =>
    replay(swarmRequest({ system: 'raft-kv' }, seed)),
  );

  test.each([
    ['torn-tail-accepted', 'a node that never comes back'],
    ['snapshot-old-config', 'members that get their votes back at the end'],
  ])('with the bug %s, %s', nightly, (name) => {
    const bug = systems['raft-kv']!.bugs.find((one) => one.name === name)!;
    return replay({ ...requestForBug('raft-kv', bug, 'simulated'), seed: 1 });
  });

  test('when a walk starts all nodes, one of which has survived its full disk', () =>
    replay({
      system: 'raft-kv',
      workload: 'register',
      nemesis: 'random-walk,partition,kill,pause,slow-disk,clock,disk',
      hasDrawnFaults: true,
      environment: 'simulated',
      nodes: 5,
      concurrency: '75',
      rate: 75,
      timeLimit: '30s',
      seed: 1,
      bugs: ['match-from-log-length'],
      options: { keys: '1', 'election-ms': '150', 'snapshot-entries': '10', 'append-entries': '1' },
    }));

  test('in a leaderless system, whose schedule has no leaders', () => {
    const bug = systems.paxos!.bugs.find((one) => one.name === 'ballot-collision')!;
    return replay({ ...requestForBug('paxos', bug, 'simulated'), seed: 1 }, false);
  });
});

test('the schedule of a simulated replay gets the leaders that its kills hit', async () => {
  const request = { system: 'raft-kv', workload: 'register', nemesis: 'kill:leader', timeLimit: '10s', rate: 5 };
  const first = await simulatedRun({ ...swarmRequest({ system: 'raft-kv' }, 1), ...request, nodes: 5, options: {} });
  const stored = (await simulatedRun(first.schedule!.request, { schedule: first.schedule! })).schedule!;
  const kills = (await withObservedLeaders(stored)).actions.filter(({ atMs }) => atMs < stored.endedMs);
  expect(new Set(kills.map(({ leader }) => leader)).size).toBeGreaterThan(1);
  expect(kills.map(({ leader }) => leader)).toEqual(kills.map((action) => 'node' in action && action.node));
});

test('a different leader is swapped with the recorded one', () => {
  const schedule = {
    leaders: [{ node: 'n3', atMs: 0, untilMs: 0 }],
    actions: [{ kind: 'cut', links: [['n1', 'n3'], ['n3', 'n2']], atMs: 1, untilMs: 2 }], // biome-ignore format: links are pairs
    operations: [
      { atMs: 1, client: 0, f: 'read', key: 'n3', node: 'n3' },
      { atMs: 1, client: 1, f: 'read', key: 'r1', node: 'n1' },
      { atMs: 1, client: 1, f: 'read', key: 'r1', node: 'n2' },
    ],
  } as unknown as Schedule;
  const other = withLeader(schedule, 'n1');
  expect(other.actions).toMatchObject([{ links: [['n3', 'n1'], ['n1', 'n2']] }]); // biome-ignore format: links are pairs
  expect(other.operations.map(({ node, key }) => [node, key])).toEqual([
    ['n1', 'n3'],
    ['n3', 'r1'],
    ['n2', 'r1'],
  ]);
  expect(withLeader(other, 'n3')).toEqual(schedule);
});

describe('a schedule file', () => {
  test('reports why it is invalid', () => {
    expect(parseSchedule('{')).toMatchObject({ problem: expect.stringContaining('not JSON') });
    const kill = { kind: 'kill', node: 'n1', atMs: 3 };
    const problem = (parseSchedule(JSON.stringify({ version: 2, actions: [kill] })) as { problem: string }).problem;
    expect(problem).toContain('actions[0]');
  });

  test('rejects an operation without a name', () => {
    expect(parseSchedule(JSON.stringify({ version: 2, operations: [{ f: '' }] }))).toMatchObject({
      problem: expect.stringMatching(/Too small.*\s+→ at operations\[0\]\.f/),
    });
  });
});
