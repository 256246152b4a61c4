import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../checkers/history/format.ts';
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { claimsOf } from '../../../../harness/run/verdict/claimed-faults.ts';
import { conclude } from '../../../../harness/run/verdict/conclude.ts';
import { type CoverageInput, coverageChecks } from '../../../../harness/run/verdict/coverage.ts';
import { condition } from '../../../../harness/store/conditions.ts';
import { faultWindows } from '../../../../harness/store/schedule/fault-windows.ts';
import { findingsBy } from '../../store/sample-run.ts';

type Loose = Omit<HistoryEvent, 'index'>;

function historyOf(events: readonly Loose[]) {
  const lines = [...events].sort((a, b) => a.time - b.time).map((event, index) => JSON.stringify({ index, ...event }));
  const read = readHistory(`${lines.join('\n')}\n`, { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  return read.history;
}

/** `count` operations from `fromNs`, a millisecond each. */
const operations = (count: number, fromNs: number, type: 'ok' | 'fail' = 'ok'): Loose[] =>
  Array.from({ length: count }, (_, i): Loose[] => [
    { time: fromNs + i * 1e6, process: 0, type: 'invoke', f: 'read' },
    { time: fromNs + i * 1e6 + 500_000, process: 0, type, f: 'read', ...(type === 'ok' ? { value: 1 } : {}) },
  ]).flat();

const note = (time: number, f: string, proven?: boolean, target: Value = { nodes: ['n1'] }): Loose => ({
  time,
  process: 'nemesis',
  type: 'info',
  f,
  value: { target, ...(proven === undefined ? {} : { evidence: { proven } }) },
});

const killNotes = [
  note(1e9, 'kill-start'),
  note(1.1e9, 'kill-start', true),
  note(2e9, 'kill-stop'),
  note(2.1e9, 'kill-stop', true),
];
const nodesOf = (size: number): string[] => Array.from({ length: size }, (_, at) => `n${at + 1}`);
const killed = { name: 'kill', injections: 1, proven: 1, evidence: [] };

type Change = Partial<CoverageInput> & { readonly nodes?: number; readonly nemesis?: string };

function checks(events: readonly Loose[], { nodes = 3, nemesis = 'kill', faults = [killed], ...change }: Change = {}) {
  const history = historyOf(events);
  return coverageChecks({
    ...claimsOf({ nemesis, nodes: nodesOf(nodes), faults }, history.named, 5e9),
    history,
    operations: ['read'],
    notReady: undefined,
    notRecovered: undefined,
    ...change,
  });
}

const failing = (...args: Parameters<typeof checks>) =>
  checks(...args)
    .filter(({ ok }) => !ok)
    .map(({ name }) => name);
const enough = [...operations(20, 0), ...operations(20, 1.2e9), ...operations(20, 3e9)];

describe('when only one node serves clients', () => {
  const refused = [...operations(20, 0), ...operations(20, 1.2e9, 'fail'), ...operations(20, 3e9), ...killNotes];
  const served = { servedBy: 'leader' };

  test('unsuccessful attempts show that a fault hit that node', () => {
    expect(failing(refused, served)).toEqual([]);
    expect(checks(refused, served).find(({ name }) => name === 'operations during kill')?.what).toMatch(
      /^while 'kill' kept the leader from serving, 20 operations were tried .* afterwards 20 read succeeded/,
    );
  });

  test('unsuccessful attempts do not count for other systems, and neither does inactivity', () => {
    expect(failing(refused)).toEqual(['operations during kill']);
    const silent = [...operations(20, 0), ...operations(20, 3e9), ...killNotes];
    expect(failing(silent, served)).toEqual(['operations during kill']);
  });
});

describe('fault windows', () => {
  test('last from the proving measurement to the start of healing', () => {
    expect(faultWindows(historyOf([...operations(1, 0), ...killNotes]).named, nodesOf(3), 5e9)).toEqual([
      { fault: 'kill', fromNs: 1.1e9, toNs: 2e9, servable: true },
    ]);
  });

  test('an unproven injection opens no window', () => {
    const notes = [note(1e9, 'kill-start'), note(1.1e9, 'kill-start', false), note(2e9, 'kill-stop')];
    expect(faultWindows(historyOf([...operations(1, 0), ...notes]).named, nodesOf(3), 5e9)).toEqual([]);
  });

  test('an unclosed window lasts to the end of the run', () => {
    const notes = killNotes.slice(0, 2);
    expect(faultWindows(historyOf([...operations(1, 0), ...notes]).named, nodesOf(3), 5e9)).toEqual([
      { fault: 'kill', fromNs: 1.1e9, toNs: 5e9, servable: true },
    ]);
  });
});

describe('a run is vacuous', () => {
  test('not when it meets every requirement', () => {
    expect(failing([...enough, ...killNotes])).toEqual([]);
  });

  test('when too few operations succeeded', () => {
    expect(failing([...operations(4, 0), ...operations(4, 1.2e9), ...killNotes])).toEqual(['enough read']);
  });

  test('when none succeeded while the fault was active', () => {
    const idle = [...operations(20, 0), ...operations(20, 1.2e9, 'fail'), ...operations(20, 3e9)];
    expect(failing([...idle, ...killNotes])).toEqual(['operations during kill']);
  });

  describe('when no node can serve during the fault, the requirement is instead:', () => {
    const before = operations(20, 0);
    const tried = operations(20, 1.2e9, 'fail');
    const after = operations(20, 3e9);
    const all = { nodes: nodesOf(3) };
    const killedAll = killNotes.map((event) => ({ ...event, value: { ...(event.value as object), target: all } }));

    test('operations were attempted during the fault and succeeded afterwards', () => {
      expect(failing([...before, ...tried, ...after, ...killedAll])).toEqual([]);
      expect(failing([...before, ...after, ...killedAll])).toEqual(['operations during kill']);
      expect(failing([...before, ...tried, ...killedAll])).toEqual(['operations during kill']);
    });

    test('an operation pending throughout the fault counts as an attempt', () => {
      const waiting = [0, 1, 2].flatMap((client): Loose[] => [
        { time: 1.05e9, process: client + 1, type: 'invoke', f: 'read' },
        { time: 2.5e9, process: client + 1, type: 'info', f: 'read' },
      ]);
      expect(failing([...before, ...waiting, ...after, ...killedAll])).toEqual([]);
      const gaveUp = waiting.map((event) => ({ ...event, time: event.time / 3 }));
      expect(failing([...before, ...gaveUp, ...after, ...killedAll])).toEqual(['operations during kill']);
    });

    test('losing one of two nodes leaves no majority, losing one of three does', () => {
      const events = [...before, ...tried, ...after, ...killNotes];
      expect([2, 3].map((nodes) => failing(events, { nodes }))).toEqual([[], ['operations during kill']]);
    });
  });

  describe('a replay measures nothing and is checked against the faults it repeated:', () => {
    const action = (time: number, f: string, node: string): Loose => ({
      ...note(time, f),
      value: { target: { node }, evidence: { what: 'played, not measured' } },
    });
    const kills = (nodes: readonly string[]) =>
      nodes.flatMap((node) => [action(1.1e9, 'kill-start', node), action(2e9, 'kill-stop', node)]);
    const replayed = (events: readonly Loose[], nemesis: string) => failing(events, { faults: [], nemesis });

    test('the fault was repeated and operations overlapped it', () => {
      expect(replayed([...enough, ...kills(['n1'])], 'kill:one')).toEqual([]);
      expect(replayed([...enough, ...kills(['n1'])], 'all')).toEqual([]);
      const idle = [...operations(20, 0), ...operations(20, 1.2e9, 'fail'), ...operations(20, 3e9)];
      expect(replayed([...idle, ...kills(['n1'])], 'kill:one')).toEqual(['operations during kill']);
      expect(replayed([...idle, ...kills(['n1', 'n2'])], 'kill:majority')).toEqual([]);
    });

    test('a fault that the original run never proved is still missing', () => {
      expect(replayed([...enough, ...kills(['n1'])], 'kill,pause')).toEqual(['pause took hold']);
      expect(replayed(enough, 'kill')).toEqual(['kill took hold', 'operations during kill']);
      expect(replayed(enough, 'all')).toEqual(['all took hold', 'operations during all']);
      expect(replayed(enough, 'none')).toEqual([]);
    });
  });

  test('when most injections of the fault had no effect', () => {
    expect(failing([...enough, ...killNotes], { faults: [{ ...killed, proven: 0 }] })).toEqual(['kill took hold']);
    expect(failing([...enough, ...killNotes], { faults: [{ ...killed, injections: 2 }] })).toEqual([]);
    expect(failing([...enough, ...killNotes], { faults: [{ ...killed, injections: 3 }] })).toEqual(['kill took hold']);
    expect(failing([...enough, ...killNotes], { faults: [{ ...killed, injections: 2, unmeasurable: 1 }] })).toEqual([]);
  });

  test('when the fault was never injected', () => {
    expect(failing(enough, { faults: [{ ...killed, injections: 0, proven: 0 }] })).toEqual([
      'kill took hold',
      'operations during kill',
    ]);
  });

  test('when the cluster never became ready, did not recover, or the run was interrupted', () => {
    expect(failing([...enough, ...killNotes], { notReady: 'n1 is silent' })).toEqual(['ready']);
    expect(failing([...enough, ...killNotes], { notRecovered: 'n1 is behind' })).toEqual(['recovered']);
    expect(failing([...enough, ...killNotes], { earlyEnd: { what: 'Ctrl-C' } })).toEqual(['completed']);
  });
});

describe('the verdict', () => {
  const history = historyOf(operations(1, 0));
  const passing = { name: 'fine', check: () => ({ checker: 'fine', verdict: { kind: 'pass' } as const }) };
  const violating = {
    name: 'not fine',
    check: () => ({ checker: 'not fine', verdict: { kind: 'violation', why: 'stale', operations: [3] } as const }),
  };
  const crashing = {
    name: 'broken',
    check: () => {
      throw new Error('oops');
    },
  };
  const missing = { ...condition('fault-effect', 'kill'), ok: false, what: 'it did not' };

  test('passes only when every checker passed and nothing was missing', () => {
    expect(conclude(findingsBy([passing], history), []).verdict).toBe('pass');
    expect(conclude(findingsBy([passing], history), [missing])).toMatchObject({
      verdict: 'undecided',
      why: 'it did not',
    });
    expect(conclude(findingsBy([crashing, passing], history), [])).toMatchObject({ verdict: 'undecided' });
  });

  test('is a violation regardless of missing coverage or crashes', () => {
    expect(conclude(findingsBy([crashing, violating], history), [missing])).toMatchObject({
      verdict: 'violation',
      why: 'stale',
    });
  });
});

describe('a failed check gives an accurate reason', () => {
  const said = (name: string, ...args: Parameters<typeof checks>) =>
    checks(...args).find((check) => check.name === name)?.what;

  test('for operations during a fault that could not be measured', () => {
    const evidence = { proven: false, unmeasurable: true, what: 'no reply to the probe' };
    const unmeasured = { ...note(1.1e9, 'kill-start'), value: { target: { nodes: ['n1'] }, evidence } };
    const events = [...operations(20, 1.2e9), note(1e9, 'kill-start'), unmeasured, note(2e9, 'kill-stop')];
    const recorded = { ...evidence, unmeasurable: true as const, atNs: 1e9, target: null, measured: '{}' };
    const faults = [{ ...killed, proven: 0, unmeasurable: 1, evidence: [recorded] }];
    expect(said('operations during kill', events, { faults })).toBe(
      "20 operations succeeded during 'kill', but none counts, because no injection was proven",
    );
    expect(said('kill took hold', events, { faults })).toContain('(no reply to the probe)');
  });

  test('for operations that succeeded only while the fault was being measured', () => {
    expect(said('operations during kill', [...operations(20, 1.01e9), ...killNotes])).toMatch(
      /^20 operations succeeded around 'kill', but .* proven active: 0 read \(/,
    );
  });

  test('for responses that were too large', () => {
    const events = operations(1, 0).map(
      (event): Loose => (event.type === 'ok' ? { ...event, type: 'info', error: 'too-large' } : event),
    );
    expect(said('response size', events)).toMatch(/^1 operation ended with too-large/);
  });
});

test('an outage until the end of a fault is suspect only if a failover takes less', () => {
  const read = { fromNs: 0, toNs: 7e9, healthy: ['n2', 'n3'], unsuccessful: 30, isOpen: true as const };
  const availability = { nodes: 3, okDuringFaults: 0, faults: [{ fault: 'kill', healthyMs: 7000, outages: { read } }] };
  const events = [...operations(100, 0), ...killNotes, ...operations(30, 1.2e9, 'fail')];
  const doubtWith = (usualOutageMs: number) =>
    checks(events, { availability, usualOutageMs }).find(({ cause }) => cause === 'outage');
  expect(doubtWith(1000)).toMatchObject({ ok: false, doubt: 'outage' });
  expect(doubtWith(60_000)).toMatchObject({ ok: false });
  expect(doubtWith(60_000)).not.toHaveProperty('doubt');
});
