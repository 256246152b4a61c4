import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CampaignRecord } from '../../../../harness/campaign/record/record.ts';
import { coverageOf } from '../../../../harness/campaign/summary/coverage.ts';
import { notesInCampaign } from '../../../../harness/campaign/summary/notes.ts';
import { promisesOf } from '../../../../harness/campaign/summary/promises.ts';
import { formatCampaign } from '../../../../harness/campaign/summary/summary.ts';
import { overviewOf } from '../../../../harness/report/overview/overview.ts';
import { checkedIn } from '../../../../harness/run/verdict/promises.ts';
import { faultKinds } from '../../../../nemesis/faults/catalogue.ts';
import { simulate } from '../../environments/simulation.ts';
import { campaign, reached, run } from './records.ts';

const summaryOf = (record: CampaignRecord, options = {}) =>
  formatCampaign({ store: 'store', record, overview: overviewOf(record.runs), page: 'page.html' }, options);

const scope = { allowed: { set: ['partition', 'kill', 'pause', 'disk'], lock: ['kill'] }, excluded: [] };
const promised = [{ system: 'db', promise: 'a lock has one holder', workload: 'lock' }];
const noClock = { name: 'clock', reason: 'the program reads no clock', remedy: 'none is needed' };

test('a pass has a line for each promise, and says what was injected and left out', () => {
  const register = run({ workload: 'register', checked: { guarantees: ['reads are current'], operations: 3000 } });
  const record = campaign([run({ skippedFaults: [noClock], notes: ['a note'] }), register], { scope, promised });
  expect(summaryOf(record)).toBe(`
held        writes survive         1,200 operations, 9 faults
held        reads are current      3,000 operations, 9 faults
not tested  a lock has one holder  search longer: --for 1h

faults    10 partitions, 0 clock faults, 6 crashes, 8 elections, 2 pauses
left out  clock (the program reads no clock; none is needed)
          set with disk; lock (search longer, with --for 1h)
note      a note (1 run)
campaign  page.html
verdict   pass (2 runs: 2 pass), seed 7, 3 min 20 s
`);
});

const walked = (situations: string[]) => {
  const steps = {
    restart: { tried: 2, completed: 2, situations },
    'figure-8': { tried: 1, completed: 0, situations: [] },
    'hold messages': { tried: 0, completed: 0, situations: [] },
  };
  return run({ reached: { ...reached, walk: { steps } } });
};

test.each([
  ['c', 'search    still reached new situations at its end (1 of 3); try --for 20m\n'],
  ['a', 'search    reached 2 situations; none came up first near its end\n'],
])('a search says whether its last walks reached anything new (%s)', (last, line) => {
  const runs = [['a'], ['a', 'b'], ['b'], [last]].map(walked);
  expect(summaryOf(campaign(runs, { scope }))).toContain(line);
});

test('the details count the steps, and name those that never ran', () => {
  expect(summaryOf(campaign([walked([]), walked([])]), { details: true })).toContain(`
reached   steps: restart (4)
reached   steps that the cluster never followed: figure-8
reached   steps that never ran: hold messages
`);
});

test('an undecided run adds nothing to the totals, and a fault that nobody requested is named', () => {
  const summary = summaryOf(campaign([run(), run({ verdict: 'undecided', headline: 'too slow' })]), { details: true });
  expect(summary).toContain(' 1,200 operations, 9 faults\n\nfaults    5 partitions');
  expect(summary).toContain('left out  clock (add --nemesis clock)');
});

test('a campaign that does not pass still says what it has not tested', () => {
  const summary = summaryOf(campaign([run(), run({ verdict: 'violation', headline: 'A write was lost' })]));
  expect(summary).toContain('left out  clock (add --nemesis clock)');
  expect(summary).toContain('verdict   violation');
});

test('a single node is not told about partitions and elections', () => {
  const summary = summaryOf(
    campaign([run({ nodes: 1, nemesis: 'kill', reached: { ...reached, faults: { kill: 1 } } })]),
  );
  expect(summary).toContain('faults    0 clock faults, 1 crash\n');
  expect(summary).not.toMatch(/partition|election|leader/);
});

test('any pass fits 13 lines of 80 columns besides its promises, and --details leaves nothing out', () => {
  const text = fc.lorem({ maxCount: 40 });
  const name = fc.lorem({ maxCount: 1 });
  const faults = fc.subarray(faultKinds.map((kind) => kind.name));
  const anyRun = fc
    .record({
      workload: name,
      notes: fc.array(text, { maxLength: 4 }),
      skippedFaults: fc.array(fc.record({ name, reason: text, remedy: text }), { maxLength: 3 }),
      checked: fc.record({ guarantees: fc.array(name, { maxLength: 3 }), operations: fc.nat() }),
      reached: faults.map((names) => ({ ...reached, faults: Object.fromEntries(names.map((one) => [one, 12_345])) })),
    })
    .map((changes) => run(changes));
  const state = fc.constantFrom('fixed', 'not recurred', 'accepted', 'accepted, but not found');
  const kept = fc.array(
    fc
      .record({ name, state })
      .map((one) => ({ ...one, system: 'db', verdict: 'pass' as const, why: '', replays: 1, wallMs: 1 })),
  );
  fc.assert(
    fc.property(fc.array(anyRun, { minLength: 1 }), fc.option(kept), (runs, kept) => {
      const record = campaign(runs, { scope, ...(kept && { kept }) });
      const lines = summaryOf(record, { next: ['npx faultline simulate', 'npx faultline run'] })
        .trimEnd()
        .split('\n');
      const { length } = lines.filter((line) => /^(held|broken|not tested) {2}/.test(line));
      expect(length).toBe(promisesOf(record).length);
      const others = lines.slice(lines.lastIndexOf(''));
      expect(others.length).toBeLessThan(13);
      expect(lines.filter(({ length }) => length > 80)).toEqual([]);
      const details = summaryOf(record, { details: true }).replaceAll(/\s+/g, ' ');
      for (const note of notesInCampaign({ runs })) expect(details).toContain(note);
    }),
  );
});

test('a note appears once, whatever details the runs add to it', () => {
  const notes = ['power loss was modeled; n1 lost a rename', 'power loss was modeled; nothing was lost'];
  expect(notesInCampaign({ runs: notes.map((note) => run({ notes: [note] })) })).toEqual([`${notes[0]} (2 runs)`]);
});

test("a note appears once, although it names each run's own directory", () => {
  const notes = ['5PtCwF', 'JkUyab'].map((name) => `n1 listens on the Unix socket /tmp/faultline-${name}/n1.sock`);
  expect(notesInCampaign({ runs: notes.map((note) => run({ notes: [note] })) })).toEqual([`${notes[0]} (2 runs)`]);
});

test('the table of workloads and faults has a state for every pair', () => {
  const runs = [run({ skippedFaults: [noClock] }), run({ workload: 'register', verdict: 'undecided' })];
  const [table] = coverageOf(campaign(runs, { scope }));
  expect(table?.faults).toEqual(['partition', 'clock', 'kill', 'pause', 'disk']);
  expect(table?.rows.map(({ workload, cells }) => [workload, ...cells.map(({ state }) => state)])).toEqual([
    ['set', 'passed', 'skipped', 'passed', 'passed', 'not tested'],
    ['register', 'undecided', 'not tested', 'undecided', 'undecided', 'not tested'],
    ['lock', 'not searched', 'not searched', 'not tested', 'not searched', 'not searched'],
  ]);
});

test("the counts of a run's faults agree with the nemesis's own", async () => {
  const nemesis = 'partition,pause';
  const { verdict, record } = await simulate({ nemesis, timeLimit: '10s', rate: 20, nodes: 3, seed: 2 });
  const injected = Object.fromEntries(record.faults.map(({ name, injections }) => [name, injections]));
  // The partition or kill of the progress test, which ends a simulation, does not count.
  const { partition = 0, pause, kill = 0 } = verdict.reached?.faults ?? {};
  expect([partition + kill, pause]).toEqual([injected.partition, injected.pause]);
  expect(checkedIn(verdict, 1).guarantees).toEqual([
    'reads see the latest write',
    'replicas agree',
    'the system recovers in time',
    'nodes do not crash',
  ]);
});
