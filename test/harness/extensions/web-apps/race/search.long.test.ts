import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  preemptionsIn,
  SearchCounts,
  search,
} from '../../../../../harness/extensions/web-apps/race/search/interleavings.ts';
import { nextRequest, type RaceEvent } from '../../../../../harness/extensions/web-apps/race/search/trace.ts';
import { Footprint } from '../../../../../harness/extensions/web-apps/race/traffic/footprint.ts';
import { nightlyOr } from '../../../../support/nightly.ts';

type Instruction = { op: 'read' | 'write' | 'skip-if-set' | 'lock' | 'unlock' | 'enqueue'; name: string };

/** Requests on shared variables. As with a database, a request sees that a lock is taken only when it asks for it. */
class Machine {
  readonly memory: Record<string, string> = { a: '', b: '', c: '', lock: '' };
  readonly requests;
  readonly queue: number[] = [];
  /** The programs that another has yet to enqueue. */
  readonly unborn: Set<number>;

  constructor(programs: Instruction[][], order: readonly number[] = []) {
    this.requests = programs.map((program) => ({ program, at: 0, seen: '' }));
    this.unborn = new Set(programs.flat().flatMap(({ op, name }) => (op === 'enqueue' ? Number(name) : [])));
    for (const request of order) this.move(request);
  }

  get enabled() {
    return this.requests.flatMap(({ program, at }, id) =>
      at < program.length && !this.unborn.has(id) && this.queue.indexOf(id) < 1 ? [id] : [],
    );
  }

  get outcome() {
    return JSON.stringify([this.memory, this.requests.map(({ seen }) => seen)]);
  }

  move(id: number): Footprint {
    const request = this.requests[id]!;
    const { op, name } = request.program[request.at]!;
    if (op === 'read') request.seen += `(${this.memory[name]})`;
    if (op === 'write') this.memory[name] = `${id}.${request.at}${request.seen}`;
    if (op === 'skip-if-set' && this.memory[name] && request.program[request.at + 1]?.name !== 'lock') request.at++;
    if (op === 'lock' && !this.queue.includes(id)) this.queue.push(id);
    if (op === 'enqueue') this.unborn.delete(Number(name));
    if (op === 'unlock') this.queue.shift();
    if (op !== 'lock' || this.queue[0] === id) request.at++;
    const isRead = op === 'read' || op === 'skip-if-set';
    return Footprint.of('db', [{ reads: [name], writes: isRead ? [] : [name] }]);
  }
}

/** The outcome of every order within the bound. */
function bruteForce(programs: Instruction[][], left: number, order: number[] = []): string[] {
  const { enabled, outcome } = new Machine(programs, order);
  if (enabled.length === 0) return [outcome];
  return enabled.flatMap((next) => {
    const cost = Number(next !== order.at(-1) && enabled.includes(order.at(-1)!));
    return cost > left ? [] : bruteForce(programs, left - cost, [...order, next]);
  });
}

async function searched(programs: Instruction[][], maxPreemptions: number, reducesFrom: number, firstJob = Infinity) {
  const outcomes = new Set<string>();
  const preemptions = [] as number[];
  const counts = new SearchCounts();
  async function execute({ requests: prefix }: { requests: readonly number[] }) {
    const machine = new Machine(programs);
    const events: RaceEvent[] = [];
    for (let { enabled } = machine; enabled.length > 0; { enabled } = machine) {
      const request = prefix[events.length] ?? nextRequest(enabled, events.at(-1)?.request);
      expect(enabled).toContain(request);
      const unborn = [...machine.unborn];
      const footprint = machine.move(request);
      const isBlocked = machine.queue.indexOf(request) > 0;
      events.push({ request, enabled, footprint, isBlocked, causes: unborn.filter((id) => !machine.unborn.has(id)) });
    }
    outcomes.add(machine.outcome);
    preemptions.push(preemptionsIn(events));
    return { events, sharesConnection: false, followed: prefix.length };
  }
  await search({ maxPreemptions, reducesFrom, firstJob, execute, checkpoint: async () => undefined }, counts);
  return { outcomes, preemptions, counts };
}

const instruction = fc.record({
  op: fc.constantFrom('read', 'write', 'skip-if-set'),
  name: fc.constantFrom('a', 'b', 'c'),
});
const program = fc
  .tuple(fc.array<Instruction>(instruction, { minLength: 1, maxLength: 4 }), fc.option(fc.nat(2), { freq: 2 }))
  .map(([body, at]) =>
    at === null
      ? body
      : body
          .toSpliced(at + 2, 0, { op: 'unlock', name: 'lock' })
          .toSpliced(Math.min(at, body.length), 0, { op: 'lock', name: 'lock' }),
  );

test('the reduced search finds the outcomes of all orders within the bound, fewest preemptions first', async () => {
  let skipped = 0;
  const programs = fc.array(program, { minLength: 2, maxLength: 3 });
  const property = fc.asyncProperty(programs, fc.constantFrom(1, 2, 100), async (all, bound) => {
    const some = bound > 2 ? all.slice(0, 2) : all;
    const expected = bruteForce(some, bound);
    const { outcomes, preemptions, counts } = await searched(some, bound, 1);
    expect([...outcomes].sort()).toEqual([...new Set(expected)].sort());
    expect(counts.executed + counts.skipped).toBe(expected.length);
    expect(preemptions).toEqual(preemptions.toSorted((a, b) => a - b));
    skipped += counts.skipped;
  });
  await fc.assert(property, { seed: 1, numRuns: Number(process.env.FAULTLINE_SWEEP ?? 150) });
  expect(skipped).toBeGreaterThan(1000);
});

test('so it does if a request enqueues a job in some orders', async () => {
  const property = fc.asyncProperty(program, program, program, fc.nat(4), async (first, second, job, at) => {
    const programs = [first.toSpliced(at, 0, { op: 'enqueue', name: '2' }), second, job];
    const expected = bruteForce(programs, 2);
    const { outcomes, counts } = await searched(programs, 2, 2, 2);
    expect(outcomes).toEqual(new Set(expected));
    expect(counts.executed + counts.skipped).toBe(expected.length);
  });
  await fc.assert(property, { seed: 1, numRuns: Number(process.env.FAULTLINE_SWEEP ?? nightlyOr(60, 20)) });
});

test('requests on unrelated tables run only serially, unless all orders are asked for', async () => {
  const programs = ['a', 'b'].map((name) => Array<Instruction>(3).fill({ op: 'write', name }));
  expect((await searched(programs, 100, 1)).counts).toMatchObject({ executed: 2, skipped: 18 });
  expect((await searched(programs, 100, Infinity)).counts).toMatchObject({ executed: 20, skipped: 0 });
});
