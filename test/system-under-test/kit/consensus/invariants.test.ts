import { describe, expect, test } from 'vitest';
import { checkInvariants as checkPaxos } from '../../../../system-under-test/kit/consensus/multi-paxos/invariants.ts';
import { emptyAcceptorRecord } from '../../../../system-under-test/kit/consensus/multi-paxos/journal.ts';
import { multiPaxos } from '../../../../system-under-test/kit/consensus/multi-paxos/multi-paxos.ts';
import { createNode, type PaxosNode } from '../../../../system-under-test/kit/consensus/multi-paxos/node.ts';
import { rules as paxosRules } from '../../../../system-under-test/kit/consensus/multi-paxos/rules.ts';
import { createRaft, type Raft } from '../../../../system-under-test/kit/consensus/raft/raft.ts';
import { rules as raftRules } from '../../../../system-under-test/kit/consensus/raft/rules.ts';
import { step as stepRaft } from '../../../../system-under-test/kit/consensus/raft/step.ts';
import {
  changePosition,
  moveTo,
  type Replica,
  startReplica,
} from '../../../../system-under-test/kit/consensus/vr/replica.ts';
import { rules as vrRules } from '../../../../system-under-test/kit/consensus/vr/rules.ts';
import { step as stepVr } from '../../../../system-under-test/kit/consensus/vr/step.ts';

// Each case does what a defect in a core would do. The adversary tests show that the correct cores pass these checks.

const now = { monotonicMs: 0, wallMs: 0 };
const options = { heartbeatMs: 10, minElectionTimeoutMs: 100, maxEntries: 10 };
const start = {
  id: 'n1',
  members: ['n1', 'n2', 'n3'],
  generation: 1,
  incarnation: 1,
  random: () => 0,
  reached: () => {},
  now,
};
const noop = (index: number, term: number) => ({ kind: 'noop', index, term }) as const;

type Defects<State> = readonly (readonly [rule: string, defect: (state: State) => unknown])[];

function expectBroken(rule: string, action: () => unknown): void {
  expect(action).toThrow(expect.objectContaining({ name: 'BrokenInvariant', message: expect.stringContaining(rule) }));
}

describe('Raft stops unless', () => {
  const defects: Defects<Raft> = [
    ['the term never decreases', (raft) => Object.assign(raft, { term: 1 })],
    ['a committed entry stays committed', (raft) => Object.assign(raft, { commitIndex: 0 })],
    ['a new term or vote is persisted', (raft) => Object.assign(raft, { votedFor: 'n3' })],
    ['a change of the log is persisted', (raft) => raft.log.append(noop(2, 2))],
    [
      'the log begins where the snapshot ends',
      (raft) => raft.log.startAfter({ lastIndex: 1, lastTerm: 2, config: raft.bootstrap, data: null }),
    ],
  ];

  test.for(defects)('%s', ([rule, defect]) => {
    const restored = {
      record: { hard: { term: 0, votedFor: null }, entries: [], base: { index: 0, term: 0 } },
      snapshot: null,
    };
    const raft = createRaft(
      raftRules,
      { ...options, reads: 'read-index', maxClockRateError: 0 },
      { ...start, restored },
    );
    const message = {
      kind: 'append',
      term: 2,
      previousIndex: 0,
      previousTerm: 0,
      entries: [noop(1, 2)],
      commit: 1,
      round: 1,
    } as const;
    stepRaft(raft, { kind: 'receive', from: 'n2', message }, now);
    defect(raft);
    expectBroken(rule, () => stepRaft(raft, { kind: 'tick' }, now));
  });
});

describe('Multi-Paxos stops unless', () => {
  const restored = { record: emptyAcceptorRecord, snapshot: null };
  const defects: Defects<PaxosNode> = [
    ['a promise is never taken back', ({ acceptor }) => acceptor.promise(3)],
    ['a decided slot stays decided', ({ acceptor }) => acceptor.decide(0)],
    ['promised and started ballots are persisted', ({ acceptor }) => acceptor.promise(5)],
    [
      'an acceptor accepts only under the ballot that it has promised',
      ({ acceptor }) => acceptor.accept(3, [noop(2, 3)]),
    ],
    ['only a leader has leader state', (node) => Object.assign(node, { leader: 'n1' })],
  ];

  test.for(defects)('%s', ([rule, defect]) => {
    const record = { promised: 4, begun: 0, accepted: [{ ballot: 4, entry: noop(1, 4) }], chosen: 1 };
    const node = createNode({ ...start, restored: { record, snapshot: null } }, options, paxosRules);
    node.applied = 1;
    checkPaxos(node, false);
    expectBroken(rule, () => {
      defect(node);
      checkPaxos(node, false);
    });
  });

  test('a snapshot covers only applied slots', () => {
    const core = multiPaxos(paxosRules, options).start({ ...start, restored });
    expectBroken('a snapshot covers only applied slots', () =>
      core.step({ kind: 'compact', index: 1, data: null }, now),
    );
  });
});

describe('Viewstamped Replication stops unless', () => {
  const defects: Defects<Replica> = [
    ['the view never decreases', (replica) => changePosition(replica, { view: 0 })],
    ['a log is never replaced by that of an earlier view', (replica) => changePosition(replica, { normalView: 0 })],
    ['a replica enters each view once', (replica) => moveTo(replica, 1, now)],
    ['the log holds every committed entry', (replica) => replica.log.cutAfter(0)],
    ["a view's log has no entry of a later view", (replica) => replica.log.append([noop(2, 2)])],
    [
      'a new position is persisted',
      (replica) => Object.assign(replica, { position: { ...replica.position, view: 2 } }),
    ],
  ];

  test.for(defects)('%s', ([rule, defect]) => {
    const replica = startReplica({ ...start, restored: { record: {}, snapshot: null }, options, rules: vrRules });
    const message = {
      kind: 'start-view',
      view: 1,
      after: 0,
      afterView: 0,
      entries: [noop(1, 1)],
      commit: 1,
      round: 1,
    } as const;
    stepVr(replica, { kind: 'receive', from: 'n2', message }, now);
    expectBroken(rule, () => {
      defect(replica);
      stepVr(replica, { kind: 'tick' }, now);
    });
  });
});
