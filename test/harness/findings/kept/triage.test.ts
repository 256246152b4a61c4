import { expect, test } from 'vitest';
import { soughtIn } from '../../../../harness/findings/kept/accepted.ts';
import { proofRequestOf } from '../../../../harness/findings/kept/fault-proof.ts';
import { faultsIn } from '../../../../harness/findings/kept/fault-subsets.ts';
import { extended, identityOf, needsOf } from '../../../../harness/findings/kept/keep.ts';
import type { KeptFinding } from '../../../../harness/findings/kept/kept-file.ts';
import { triage } from '../../../../harness/findings/kept/triage.ts';
import type { Replayer } from '../../../../harness/findings/replay/attempts.ts';
import { patternOf, recurrenceIn, type Symptom } from '../../../../harness/findings/replay/same-violation.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { deriveDoubts } from '../../../../harness/store/run-doubts.ts';
import type { VerdictRecord } from '../../../../harness/store/run-record.ts';
import { type Schedule, serialiseSchedule } from '../../../../harness/store/schedule/schedule.ts';
import { type Action, actionKinds } from '../../../../nemesis/actions/action.ts';
import { writeProject } from '../../../support/project.ts';

const span = { atMs: 1000, untilMs: 2000 };
const actions: Record<string, Action> = {
  kill: { kind: 'kill', node: 'n1', ...span },
  power: { kind: 'kill', node: 'n2', power: true, ...span },
  pause: { kind: 'pause', node: 'n3', ...span },
  partition: { kind: 'cut', links: [['n1', 'n2']], ...span },
};
const scheduleWith = (faults: readonly string[]): Schedule => ({
  version: 2,
  request: { ...defaults, workload: 'set', seed: 1, bugs: [], options: {} },
  leaders: [],
  progressTest: false,
  final: true,
  endedMs: 3000,
  actions: faults.map((fault) => actions[fault]!),
  operations: [],
});

interface Bug extends Symptom {
  needs: string[];
}

function verdictOf([first, ...otherFailures]: Symptom[], more = {}) {
  const diagnosis = first && { headline: first.kind, story: [], ...first, otherFailures };
  const evidence = { findings: [], coverage: [], ...more };
  return {
    verdict: first ? 'violation' : 'pass',
    why: '',
    diagnosis,
    doubts: deriveDoubts(evidence),
    ...evidence,
  } as never as VerdictRecord;
}

/** A system in which each bug shows exactly if a run has all the faults that it needs. */
function systemWith(bugs: Bug[]) {
  const shown = (schedule: Schedule) =>
    bugs.filter(({ needs }) => needs.every((fault) => faultsIn(schedule).includes(fault)));
  const failuresOf = (schedule: Schedule) => [
    ...new Map(shown(schedule).map(({ needs, ...one }) => [one.kind, one])).values(),
  ];
  const stored = new Set();
  const replayer: Replayer & { replays: number } = {
    untilRoom: async () => true,
    async replay(schedule: Schedule) {
      const directory = `replay ${replayer.replays++}`;
      stored.add(directory);
      return { outcome: 'checked', run: { directory, verdict: verdictOf(failuresOf(schedule)) }, wallMs: 1 };
    },
    discard: async ({ directory }) => void stored.delete(directory),
    replays: 0,
  };
  return { failuresOf, replayer, stored };
}

const { signal } = new AbortController();
const known = (bug: Bug) =>
  ({ name: 'known', ...identityOf(bug, { shrunk: [], replays: [] }, bug.needs), needs: bug.needs }) as KeptFinding;

async function triaged(
  accepted: KeptFinding[],
  bugs: Bug[],
  faults: string[],
  { more = {}, replayer = {}, own = undefined as KeptFinding | undefined } = {},
) {
  const system = systemWith(bugs);
  const schedule = scheduleWith(faults);
  const directory = writeProject({ 'schedule.json': serialiseSchedule(schedule) });
  const run = { directory, verdict: verdictOf(system.failuresOf(schedule), more) };
  const result = await triage(run, accepted, { replayer: { ...system.replayer, ...replayer }, signal, own });
  const kept = result.newFinding?.directory ?? directory;
  expect([...system.stored]).toEqual(kept === directory ? [] : [kept]);
  return { ...result, replays: system.replayer.replays };
}

const stale = { kind: 'stale read', needs: ['partition'] };
const crash = (message: string) => ({ kind: 'node crashed', messages: [message], needs: ['kill'] });
const all = Object.keys(actions);

test('a violation is accepted if it has the kind and needs the same faults', async () => {
  const result = await triaged([known(stale)], [stale], all);
  expect(result).toEqual({ accepted: ['known'], doubts: [], replays: 3 });
});

test.each([
  ['another kind', [stale, { kind: 'lost write', needs: ['partition'] }], 'lost write', /has this kind/],
  [
    'the same kind and another fault',
    [stale, { ...stale, needs: ['pause'] }],
    'stale read',
    /replay without partition/,
  ],
  ['the same kind and no fault', [stale, { ...stale, needs: [] }], 'stale read', /replay without partition/],
  ['a further fault, alone', [{ ...stale, needs: ['partition', 'kill'] }], 'stale read', /with only partition/],
  ['a crash', [stale, crash('oops')], 'node crashed', /has this message/],
])('a second bug with %s is new', async (_, bugs, kind, why) => {
  const { newFinding } = await triaged([known(stale)], bugs, all);
  expect([newFinding?.failures.map((one) => one.kind), newFinding?.why]).toEqual([[kind], expect.stringMatching(why)]);
});

test('a run that lacks a needed fault takes no replay', async () => {
  const result = await triaged([known(stale)], [{ ...stale, needs: ['kill'] }], ['kill']);
  expect([result.newFinding?.why, result.replays]).toEqual(['known needs partition, which this run lacks', 0]);
});

test('a power loss includes a kill, but a kill is no power loss', async () => {
  const lost = (fault: string) => ({ kind: 'lost write', needs: [fault] });
  expect((await triaged([known(lost('kill'))], [lost('kill')], ['power'])).newFinding).toBeUndefined();
  expect((await triaged([known(lost('power'))], [lost('kill')], ['power'])).newFinding?.why).toMatch(/without power/);
});

test('two accepted findings of one kind do not make each other new', async () => {
  const other = { ...stale, needs: ['pause'] };
  const result = await triaged([known(stale), { ...known(other), name: 'other' }], [stale, other], all);
  expect(result.newFinding).toBeUndefined();
});

test.each([
  [{ outcome: 'error', why: 'no port' }, /could not be run/],
  [{ outcome: 'interrupted' }, /stopped before replays/],
  [
    { outcome: 'checked', run: { verdict: verdictOf([], { coverage: [{ kind: 'ready', ok: false }] }) } },
    /proved nothing/,
  ],
])('in doubt, a finding is new: %j', async (attempt, why) => {
  const replayer = { replay: async () => attempt };
  expect((await triaged([known(stale)], [stale], ['partition'], { replayer })).newFinding?.why).toMatch(why);
});

test('a crash is matched by its message, without a replay', async () => {
  const accepted = [known(crash('exit code 2: Jan 3 panic: index 17 at /home/a/db/log.go:88 (0xc000123)'))];
  const same = crash('exit code 2: Feb 14 panic: index 204 at /ci/build/db/log.go:91 (0xc0ff4ab)');
  expect(await triaged(accepted, [same], all)).toEqual({ accepted: ['known'], doubts: [], replays: 0 });
  expect(accepted[0]!.messages![0]).not.toContain('/home');
  const both = { ...same, messages: [...same.messages, 'exit code 2: panic: nil map'] };
  expect((await triaged(accepted, [both], all)).newFinding?.why).toMatch(/this message/);
  const silent = { kind: 'node crashed', needs: [] };
  expect((await triaged(accepted, [silent], all)).newFinding).toBeDefined();
  expect(patternOf("cannot read 'term'")).not.toBe(patternOf("cannot read 'index'"));
});

test('an accepted violation does not hide a cluster that did not recover, or a fault that missed', async () => {
  const unmet = (check: object) => ({ more: { coverage: [{ ok: false, what: 'unmet', ...check }] } });
  expect((await triaged([known(stale)], [stale], all, unmet({ kind: 'recovered' }))).doubts).toMatchObject([
    { kind: 'no-recovery' },
  ]);
  const oops = crash('oops');
  expect((await triaged([known(oops)], [oops], all, unmet({ kind: 'recovered' }))).doubts).toHaveLength(1);
  const lasting: KeptFinding = { ...known(oops), doubts: ['no-recovery'] };
  expect((await triaged([lasting], [oops], all, unmet({ kind: 'recovered' }))).doubts).toEqual([]);
  expect((await triaged([known(oops)], [oops], all, unmet({ cause: 'missed' }))).doubts).toMatchObject([
    { kind: 'missed-fault' },
  ]);
});

test('a finding without faults has only the kinds of its shrunk run', () => {
  const shown = { shrunk: [{ kind: 'causal reverse' }, crash('oops')], replays: [{ kind: 'lost write' }] };
  expect(identityOf(stale, shown, []).kinds).toEqual(['stale read', 'causal reverse']);
  expect(identityOf(stale, shown, ['kill']).kinds).toEqual([
    'stale read',
    'causal reverse',
    'node crashed',
    'lost write',
  ]);
});

test.each([
  [{ kind: 'lost write' }, { kind: 'phantom value' }],
  [{ kind: 'lost write' }, { kind: 'stale read', isRestatement: true }],
  [crash('oops'), { kind: 'no recovery' }],
])('%j covers %j under the same fault only if it has shown that too', async (main, symptom) => {
  const [bug, other] = [main, symptom].map((one) => ({ ...one, needs: ['kill'] })) as [Bug, Bug];
  const { newFinding, replays } = await triaged([known(bug)], [bug, other], all);
  expect([newFinding, replays]).toMatchObject([{ failures: [{ kind: other.kind }], mayBe: 'known' }, 0]);
  const widened = { ...known(bug), ...extended(known(bug), [other]) };
  expect((await triaged([widened], [bug, other], all)).newFinding).toBeUndefined();
});

test('a new kind is not offered as a symptom of a finding whose faults the run lacks', async () => {
  const { newFinding } = await triaged([known(stale)], [{ kind: 'lost write', needs: ['kill'] }], ['kill']);
  expect([newFinding?.why, newFinding?.mayBe]).toEqual([expect.stringContaining('this kind'), undefined]);
});

test.each([
  ['error in log', 'no progress'],
  ['error in log', 'no recovery'],
  ['error in log', 'node crashed'],
  ['node crashed', 'no progress'],
  ['assertion failed', 'two leaders'],
])("an accepted '%s' does not explain '%s'", async (accepted, kind) => {
  const noise = { kind: accepted, messages: ['harmless'], needs: [] };
  const { newFinding } = await triaged([known(noise)], [noise, { kind, needs: [] }], all);
  expect(newFinding?.failures.map((one) => one.kind)).toEqual([kind]);
});

test('shrinking seeks the kind that is not accepted, and ignores the other', () => {
  const { diagnosis } = verdictOf([stale, { kind: 'lost write' }]);
  const sought = soughtIn(diagnosis!, [known(stale)], undefined);
  expect(sought.kind).toBe('lost write');
  expect(recurrenceIn(verdictOf([stale]), sought)).toBeUndefined();
  expect(soughtIn(diagnosis!, [], undefined).kind).toBe('stale read');
  expect(() => soughtIn(diagnosis!, [], 'lost writes')).toThrow("'lost write'");
});

const needsWith = (bugs: Bug[], { rate = { failed: 10, replays: 10 }, until = signal } = {}) =>
  needsOf({ schedule: scheduleWith(['pause', 'partition']), rate, cause: undefined }, stale, {
    replayer: systemWith(bugs).replayer,
    signal: until,
  });

test('of two faults that replace each other, one stays needed', async () => {
  expect(await needsWith([stale, { ...stale, needs: ['pause'] }])).toEqual({ needs: ['partition'], unsettled: [] });
  expect(await needsWith([{ ...stale, needs: [] }])).toMatchObject({
    needs: [],
    withoutFaults: { rate: { failed: 1 } },
  });
});

test('a fault is not needed just because there was no time, or the bug is too rare, to show otherwise', async () => {
  const both = [{ ...stale, needs: ['pause', 'partition'] }];
  const unsettled = { needs: [], unsettled: ['partition', 'pause'] };
  expect(await needsWith(both)).toEqual({ needs: ['partition', 'pause'], unsettled: [] });
  expect(await needsWith(both, { until: AbortSignal.abort() })).toEqual(unsettled);
  expect(await needsWith(both, { rate: { failed: 1, replays: 50 } })).toEqual(unsettled);
});

test('another kind of violation without faults does not show that the finding needs none', async () => {
  const result = await needsWith([stale, { kind: 'lost write', needs: [] }]);
  expect(result).toEqual({ needs: [], unsettled: ['partition'] });
});

test.each([
  ['the same bug', stale, all, undefined],
  ['a bug without faults', { ...stale, needs: [] }, all, /without partition/],
  ['a bug with another fault', { ...stale, needs: ['kill'] }, ['kill'], /is known only with partition/],
])('a finding whose fault was not shown to be needed, and %s', async (_, bug, faults, why) => {
  const finding = { ...known(stale), needs: [], replay: { schedule: scheduleWith(['partition']) } } as never;
  expect((await triaged([finding], [bug], faults)).newFinding?.why).toEqual(why && expect.stringMatching(why));
});

test.each([
  [[], undefined],
  [['pause'], /did not recur in 6 replays without faults/],
])('a recipe without faults, and a bug that needs %j', async (needs, why) => {
  const recipe = { request: { ...scheduleWith([]).request, nemesis: 'none' } };
  const finding = { ...known(stale), needs: [], recipe } as never;
  const { newFinding } = await triaged([finding], [{ ...stale, needs }], all);
  expect(newFinding?.why).toEqual(why && expect.stringMatching(why));
});

test.each(Object.keys(actionKinds).filter((kind) => !['administer', 'upgrade', 'pause-client'].includes(kind)))(
  'a run can prove the fault behind the action %s',
  (kind) => {
    expect(proofRequestOf({ ...scheduleWith([]), actions: [{ kind } as Action] })?.nemesis).toMatch(/^[a-z-]+$/);
  },
);

test('an admin action that the system no longer has cannot be injected', () => {
  const schedule = { ...scheduleWith([]), actions: [{ kind: 'administer', order: 'rebalance' } as Action] };
  expect(() => proofRequestOf(schedule)).toThrow("unknown admin action 'rebalance'");
});

test('the test of an accepted finding takes no further replay once it has recurred', async () => {
  const ofReplay = known(stale);
  for (const own of [ofReplay, { ...ofReplay, recipe: { request: scheduleWith([]).request } } as KeptFinding])
    expect(await triaged([own], [stale], all, { own })).toEqual({ accepted: ['known'], doubts: [], replays: 0 });
});

test.each([
  ['partition', stale, undefined],
  ['partition', { ...stale, needs: [] }, /without faults/],
  ['all', stale, /not known which faults/],
  ['random-walk:steps:depose-leaders,partition', stale, /depose-leaders, which did not precede/],
])('the recipe %s and the bug %j', async (nemesis, bug, why) => {
  const recipe = { request: { ...scheduleWith([]).request, nemesis } };
  const { newFinding } = await triaged([{ ...known(stale), needs: [], recipe } as never], [bug], all);
  expect(newFinding?.why).toEqual(why && expect.stringMatching(why));
});
