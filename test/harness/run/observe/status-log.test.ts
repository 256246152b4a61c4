import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { GroupTracker } from '../../../../harness/environments/control/group-tracker.ts';
import { leaderChangesIn } from '../../../../harness/run/availability/measure.ts';
import { maxStatusSamples, StatusLog } from '../../../../harness/run/observe/status-log.ts';
import { leaderCheckers } from '../../../../harness/run/verdict/leaders.ts';
import { replicaCheckers } from '../../../../harness/run/verdict/replicas.ts';
import { findingsBy } from '../../store/sample-run.ts';
import { health } from '../verdict/script.ts';

test('a run of hours keeps a bounded number of samples, and its early conflicts', () => {
  const log = new StatusLog();
  for (let second = 0; second < 5 * 3600; second++)
    for (const id of ['n1', 'n2']) {
      const isWrong = id === 'n2' && second >= 101 && second <= 103;
      const role = id === 'n1' || isWrong ? 'leader' : 'follower';
      const status = { id, role, term: 1, applied: second, digest: isWrong ? 'wrong' : `${second}` };
      log.record(health, id, status, { fromNs: second * 1e9, toNs: second * 1e9 + 1 });
    }
  expect(log.samples.length).toBeLessThanOrEqual(maxStatusSamples);
  const write = { process: 0, f: 'write', key: 'x', value: 1, node: 'n2' };
  const history = historyOf([
    { ...write, index: 0, type: 'invoke', time: 102e9 },
    { ...write, index: 1, type: 'ok', time: 102.1e9 },
  ]);
  expect(
    findingsBy([...replicaCheckers(log.samples), ...leaderCheckers(log.samples, history, 0)], history),
  ).toMatchObject([
    { verdict: 'violation', why: expect.stringContaining('applied 101 entries') },
    { verdict: 'violation', why: expect.stringContaining('lead term 1') },
  ]);
});

test('each group has its own leader, and changes are counted within it', () => {
  const log = new StatusLog();
  const tracker = new GroupTracker({ health }, ['a1', 'a2', 'b1', 'b2']);
  const report = (id: string, role?: string, term = 1) => {
    const status = role === undefined ? undefined : { id, role, term, group: id[0]! };
    log.record(health, id, status, { fromNs: 0, toNs: 0 });
    tracker.record(id, status);
  };
  const leaders = () => tracker.groups.map(({ nodes, leader }) => [nodes.join(), leader]);
  for (const id of ['a1', 'a2', 'b1', 'b2']) report(id, id.endsWith('1') ? 'leader' : 'follower', id < 'b' ? 7 : 1);
  report('a1');
  report('b1', 'leader');
  expect(leaders()).toEqual([
    ['a1,a2', undefined],
    ['b1,b2', 'b1'],
  ]);
  report('a1', 'leader', 7);
  expect(leaderChangesIn(log.leaders)).toEqual([]);
  report('b2', 'leader', 2);
  expect(leaders().map(([, leader]) => leader)).toEqual(['a1', 'b2']);
  expect(leaderChangesIn(log.leaders)).toMatchObject([{ node: 'b2' }]);
});
