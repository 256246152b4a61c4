import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Plan } from '../../../../../harness/extensions/web-apps/race/execution/follower.ts';
import { SearchCounts, search } from '../../../../../harness/extensions/web-apps/race/search/interleavings.ts';
import { type Script, ScriptedApplication } from './scripted-application.ts';

/** The final data of every order that the search executes. */
async function outcomesOf(scripts: Script[]) {
  const application = await new ScriptedApplication(scripts).calibrate();
  const outcomes = new Set<string>();
  async function execute(plan: Plan) {
    const execution = await application.execute({ isSerial: false, ...plan });
    expect(execution.steps.map(({ request }) => request)).toEqual(application.senders);
    outcomes.add(execution.hasHung ? 'hung' : textOf(application.data));
    return execution;
  }
  const counts = new SearchCounts();
  await search({ maxPreemptions: 8, reducesFrom: 1, execute, checkpoint: async () => undefined }, counts);
  return [...outcomes].sort();
}

const textOf = ({ a = 0, b = 0 }) => `${a} ${b}`;
const increment: Script = async ({ query }) => query('set a', (await query('get a')) + 1);
const withLock =
  (key: string, script: Script): Script =>
  async (context) => {
    await context.query(`lock ${key}`);
    await script(context);
    await context.query(`unlock ${key}`);
  };

test('reaches exactly the outcomes of all interleavings, however long the application sleeps', async () => {
  const step = fc.record({
    verb: fc.constantFrom('get', 'set'),
    key: fc.constantFrom('a', 'b'),
    sleepMs: fc.constantFrom(0, 1, 40, 2000),
  });
  type Steps = readonly { verb: string; key: string; sleepMs: number }[];
  // Each request writes a number that depends on everything that it has read.
  function interleave(programs: Steps[], values: number[], data: Record<string, number>): string[] {
    if (programs.flat().length === 0) return [textOf(data)];
    return programs.flatMap(([first, ...rest], at) => {
      if (first === undefined) return [];
      const left = programs.with(at, rest);
      return first.verb === 'set'
        ? interleave(left, values, { ...data, [first.key]: values[at]! })
        : interleave(left, values.with(at, 3 * values[at]! + (data[first.key] ?? 0)), data);
    });
  }
  const scriptOf =
    (steps: Steps, at: number): Script =>
    async ({ query, sleep }) => {
      let value = at + 1;
      for (const { verb, key, sleepMs } of steps) {
        await sleep(sleepMs);
        if (verb === 'set') await query(`set ${key}`, value);
        else value = 3 * value + (await query(`get ${key}`));
      }
    };
  const program = fc.array(step, { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(fc.tuple(program, program), async (programs) => {
      expect(await outcomesOf(programs.map(scriptOf))).toEqual([...new Set(interleave(programs, [1, 2], {}))].sort());
    }),
    { seed: 1, numRuns: 60 },
  );
});

test('finds a lost update, but not under a lock of the database', async () => {
  expect(await outcomesOf([increment, increment])).toEqual(['1 0', '2 0']);
  expect(await outcomesOf([withLock('l', increment), withLock('l', increment)])).toEqual(['2 0']);
});

test('continues when a request waits for a mutex in the application', async () => {
  let last: Promise<unknown> = Promise.resolve();
  const guarded: Script = (context) => {
    last = last.then(() => increment(context));
    return last;
  };
  expect(await outcomesOf([guarded, guarded])).toEqual(['2 0']);
});

test('reports requests that wait for each other as hung', async () => {
  const scripts = [withLock('k', withLock('l', increment)), withLock('l', withLock('k', increment))];
  expect(await outcomesOf(scripts)).toEqual(['2 0', 'hung']);
});

test('schedules the statements that follow a response', async () => {
  const late: Script = async (context) => void context.sleep(30).then(() => increment(context));
  expect(await outcomesOf([late, increment])).toEqual(['1 0', '2 0']);
});

test.each([
  ['kill', 1],
  ['kill-after', 2],
  ['lost-reply', 2],
] as const)('after %s at a write, the retry leaves %i', async (kind, a) => {
  const application = await new ScriptedApplication([increment]).calibrate();
  const execution = await application.execute({ isSerial: true, requests: [0], fault: { kind, step: 1 } });
  expect(execution).toMatchObject({ faulted: 0, lanes: [{ attempts: 2, answer: { status: 200 } }] });
  expect(application.data).toEqual({ a });
});

test('a lost update is found although cached reads come and go between executions', async () => {
  const property = fc.asyncProperty(fc.infiniteStream(fc.noBias(fc.nat(3))), async (misses) => {
    const cached: Script = async (context) => {
      for (const key of ['x', 'y', 'z'].slice(misses.next().value)) await context.query(`get ${key}`);
      return increment(context);
    };
    const application = await new ScriptedApplication([cached, cached]).calibrate();
    const totals = new Set<number>();
    async function execute(plan: Plan) {
      const execution = await application.execute({ isSerial: false, ...plan });
      totals.add(application.data.a!);
      return execution;
    }
    const counts = new SearchCounts();
    await search({ maxPreemptions: 1, reducesFrom: 1, isSymmetric: true, execute, async checkpoint() {} }, counts);
    expect(totals).toEqual(new Set([1, 2]));
    expect(counts.diverged).toBe(0);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('waits for work after a response, even if it once came almost at once', async () => {
  let calls = 0;
  const late: Script = async (context) => void context.sleep(calls++ < 2 ? 1 : 40).then(() => increment(context));
  expect(await outcomesOf([late, late])).toEqual(['1 0', '2 0']);
});

test('a request that is slow only after the serial orders is not taken for blocked', async () => {
  let calls = 0;
  const slow: Script = async (context) => context.sleep(calls++ < 4 ? 0 : 300).then(() => increment(context));
  expect(await outcomesOf([slow, slow])).toEqual(['1 0', '2 0']);
});
