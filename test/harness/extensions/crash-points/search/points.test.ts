import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { losses } from '../../../../../harness/config/losses.ts';
import { patternOf } from '../../../../../harness/extensions/crash-points/file-names.ts';
import { StepNames } from '../../../../../harness/extensions/crash-points/nodes/step-names.ts';
import { formatCrashPlan, parseCrashPlan } from '../../../../../harness/extensions/crash-points/point-syntax.ts';
import { crashDriver } from '../../../../../harness/extensions/crash-points/run/driver.ts';
import { pointsIn, pointsOfAdmin, pointsOfLoad } from '../../../../../harness/extensions/crash-points/run/points.ts';
import { defaults, plan } from '../../../../../harness/run/plan.ts';

describe('the name of a step', () => {
  test.each([
    ['wal/0000000000000000-00000000000003e8.wal', 'wal/*.wal'],
    ['appendonly.aof.12.incr.aof', 'appendonly.aof.*.incr.aof'],
    ['MANIFEST-000004', 'MANIFEST-*'],
    ['tmpk_wzuqxa', 'tmp*'],
    ['.tmpAbcdef', '.tmp*'],
    ['parts/3f2a9c1e-abcd-4bad-9f00-0123456789ab', 'parts/*'],
    ['01HZX3K9QW8R7T6Y5V4B3N2M1P/index', '*/index'],
    ['WiredTiger.turtle', 'WiredTiger.turtle'],
    ['snap/db', 'snap/db'],
    ['größe', 'größe'],
  ])('generalizes %s to %s', (name, pattern) => {
    expect(patternOf(name)).toBe(pattern);
  });

  test('does not depend on how threads interleave their files', () => {
    const kinds = fc.array(fc.constantFrom('creation', 'write', 'sync', 'truncation'), { maxLength: 8 });
    fc.assert(
      fc.property(kinds, kinds, fc.infiniteStream(fc.boolean()), (own, other, turns) => {
        const alone = new StepNames();
        const shared = new StepNames();
        for (const kind of own) {
          while (other.length > 0 && turns.next().value) shared.next({ kind: other.pop()!, name: 'db', text: '' });
          const operation = { kind, name: 'log', text: '' };
          expect(shared.next(operation)).toBe(alone.next(operation));
        }
      }),
      { seed: 1 },
    );
  });
});

describe('--at', () => {
  test('reads back every test, whatever its file is called', () => {
    const target = fc.record({
      name: fc.oneof(fc.string({ unit: 'grapheme', minLength: 1 }), fc.constantFrom('a then b', 'a #2', 'a [kill]')),
      occurrence: fc.integer({ min: 1, max: 50 }),
      effect: fc.constantFrom('kill', ...losses),
      moment: fc.constantFrom('before', 'after'),
    });
    fc.assert(
      fc.property(fc.array(target, { minLength: 1, maxLength: 3 }), fc.boolean(), (given, hitsAll) => {
        const targets = given.map(({ name, ...rest }, at) => ({
          ...rest,
          ...(at === 0 ? { phase: 'admin compact', on: 'leader' } : { phase: 'recovery' }),
          step: new StepNames().next({ kind: 'rename', name, to: name, text: '' }),
        }));
        const { nemesis, at } = formatCrashPlan({ targets, hitsAll });
        expect(parseCrashPlan(nemesis, at)).toEqual({ targets, hitsAll });
      }),
      { seed: 1 },
    );
  });

  test.each([
    [{ at: 'sync of log' }, /expected a point from faultline crash --list/],
    [{ nemesis: 'none' }, /expected one of kill, power/],
    [{ nemesis: 'kill,power' }, /expected one of kill, power/],
    [{ at: 'load: before the sync of log [tear]' }, /needs --nemesis power/],
    [{ at: 'load: before the sync of log [taer]' }, /did you mean 'tear'/],
    [{ at: 'recovery: before the sync of log' }, /one crash before those in recovery/],
    [{ at: 'load on n9: before the sync of log' }, /unknown node/],
    [{ at: 'admin compcat: before the sync of log' }, /unknown admin action/],
    [{ at: 'catch-up: before the sync of log', nodes: 1 }, /two or more nodes/],
    [{ at: 'load: before the sync of log then a minority restarts late' }, /needs --nemesis power:all/],
    [
      { at: 'load: before the sync of log then a minority restarts late', nemesis: 'kill:all', nodes: 1 },
      /three or more/,
    ],
    [{ environment: 'docker' }, /need local processes/],
  ])('refuses %j', (given, message) => {
    const request = {
      ...defaults,
      system: 'raft-kv',
      workload: 'set',
      nemesis: 'kill',
      seed: 1,
      bugs: [],
      options: {},
    };
    expect(() => crashDriver(plan({ ...request, at: 'load: before the sync of log', ...given }))).toThrow(message);
  });
});

describe('the points of a phase', () => {
  const logOf = (steps: string[]) => steps.map((step, at) => ({ step, atMs: 5 * at, before: [], after: [] }));
  const requests = (count: number) => Array.from({ length: count }, () => ['write log', 'sync log']).flat();
  const namesOf = (points: ReturnType<typeof pointsIn>) =>
    points.map(({ moment, step, occurrence }) => `${moment} ${step} #${occurrence}`);
  const rotation = ['create new', ...requests(1), 'remove old'];
  const load = logOf([...requests(50), ...rotation, ...requests(50), ...rotation, ...requests(50)]);

  test('include the end of a rare sequence, which is tested in its second round', () => {
    expect(namesOf(pointsOfLoad(load))).toEqual([
      'before create new #2',
      'before remove old #2',
      'after remove old #2',
      'before write log #16',
      'before sync log #16',
      'after sync log #16',
    ]);
  });

  test('include only the first of the syncs that have nothing to store', () => {
    const log = logOf(['write a', 'sync b', 'sync c', 'sync a']).map((one) => ({
      ...one,
      isIdle: / [bc]/.test(one.step),
    }));
    expect(namesOf(pointsIn(log))).toEqual([
      'before write a #1',
      'before sync b #1',
      'before sync a #1',
      'after sync a #1',
    ]);
  });

  test('of an admin action leave out the load that runs beside it', () => {
    const round = { during: logOf(['create new', ...requests(3), 'rename new']), afterwards: logOf(requests(30)) };
    const steps = pointsOfAdmin([round, round], load).map(({ step }) => step);
    expect(new Set(steps)).toEqual(new Set(['create new', 'rename new']));
  });
});
