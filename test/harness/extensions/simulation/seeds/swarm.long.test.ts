import { describe, expect, test } from 'vitest';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../../../../harness/extensions/simulation/seeds/swarm.ts';
import { plan, type RunRequest } from '../../../../../harness/run/plan.ts';
import { workloadsFor } from '../../../../../harness/workloads/catalogue.ts';
import { parseNemesis } from '../../../../../nemesis/parse-nemesis.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';

const requests = Array.from({ length: 300 }, (_, seed) => swarmRequest({ system: 'raft-kv' }, seed));

describe('a swarm', () => {
  test('every seed yields a complete, valid request', () => {
    for (const request of requests) expect(() => plan(request)).not.toThrow();
  });

  test('seeds vary every setting that is not fixed', () => {
    const different = (of: (request: (typeof requests)[number]) => unknown) => new Set(requests.map(of)).size;
    expect(different(({ workload }) => workload)).toBe(workloadsFor(systems['raft-kv']!).length);
    expect(different(({ nodes }) => nodes)).toBe(4);
    expect(different(({ options }) => options.reads)).toBe(2);
    expect(different(({ nemesis }) => nemesis)).toBeGreaterThan(100);
  });

  test('every fault is omitted by some seeds and injected alone by others', () => {
    const faults = requests.map(({ nemesis }) => {
      const parsed = parseNemesis(nemesis);
      return parsed.kind === 'faults' ? parsed.faults.map(({ name }) => name) : [];
    });
    for (const name of ['partition', 'kill', 'pause', 'clock', 'link', 'slow-disk']) {
      expect(faults.filter((some) => !some.includes(name)).length, name).toBeGreaterThan(50);
      expect(faults.some((some) => some.length === 1 && some[0] === name)).toBe(true);
    }
  });

  test('keeps fixed settings without changing the other choices', () => {
    for (const free of requests.slice(0, 50)) {
      const fixed = swarmRequest({ system: 'raft-kv', rate: 7, options: { reads: 'lease' } }, free.seed);
      expect(fixed).toEqual({ ...free, rate: 7, options: { ...free.options, reads: 'lease' } });
    }
  });

  test('never requests a fault that simulation does not support', async () => {
    const drawn = [
      ...new Set(requests.flatMap(({ nemesis }) => nemesis.split(',').map((name) => name.split(':')[0]!))),
    ];
    const nemesis = drawn.filter((name) => name !== 'none').join(',');
    const { record } = await simulatedRun({ ...requests[0]!, workload: 'fenced-lock', timeLimit: '1s', nemesis });
    expect(record.faults).toHaveLength(drawn.length - 1);
  });

  test('the request of a seed reproduces its history without the swarm', async () => {
    const request = swarmRequest({ system: 'raft-kv', timeLimit: '5s' }, 4);
    const first = await simulatedRun(request);
    const again = await simulatedRun(JSON.parse(JSON.stringify(request)));
    expect(again.history === first.history).toBe(true);
  });
});

describe('a swarm for a Node program', () => {
  const requests = (fixed: Partial<RunRequest> = {}) =>
    Array.from({ length: 150 }, (_, seed) => swarmRequest({ system: 'antietcd', ...fixed }, seed));
  const faultsIn = (some: readonly RunRequest[]) => new Set(some.flatMap(({ nemesis }) => nemesis.split(',')));
  const namesIn = (some: readonly RunRequest[]) => new Set([...faultsIn(some)].map((fault) => fault.split(':')[0]));
  const onOneNode = ['none', 'kill', 'power', 'pause', 'clock', 'slow-disk', 'disk', 'lost-reply', 'connection-reset'];

  test('draws valid runs with exactly the faults that the runtime has', () => {
    const all = requests();
    for (const request of all) plan(request);
    expect(namesIn(all).add('none')).toEqual(new Set([...onOneNode, 'partition', 'link', 'stale-leader']));
    expect([...faultsIn(all)].filter((fault) => /^disk|duplicate|reorder/.test(fault))).toEqual(['disk:full']);
  });

  test('has no faults between nodes if there is only one', () => {
    expect(namesIn(requests({ nodes: 1 })).add('none')).toEqual(new Set(onOneNode));
  });
});
