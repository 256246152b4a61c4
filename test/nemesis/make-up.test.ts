import { expect, test } from 'vitest';
import { runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

/** Operations succeed only once a fault has lasted for `servesAfterMs`. */
async function run(servesAfterMs: number, maxMs: number) {
  const time = new VirtualTime();
  const parsed = parseNemesis('kill,pause');
  const faults = parsed.kind === 'faults' ? parsed.faults : [];
  const startedMs = new Map<string, number>();
  const served = new Set<string>();
  const repeated: string[] = [];
  function note(f: string): void {
    const [fault = '', step] = f.split('-');
    if (step === 'start') startedMs.set(fault, time.nowMs());
    else if (time.nowMs() - (startedMs.get(fault) ?? Infinity) >= servesAfterMs) served.add(fault);
  }
  const report = await time.run(
    runFaults({
      cluster: new FakeCluster(time, 3),
      faults,
      schedule: schedule(faults, 10_000, 1),
      time,
      random: stream(1, 'nemesis'),
      note,
      maxExtensionMs: 10_000,
      watchLoad() {
        const fromMs = time.nowMs();
        return () => time.nowMs() - fromMs >= servesAfterMs;
      },
      makeUp: { maxMs, lacksLoad: (fault) => !served.has(fault), begin: (fault) => void repeated.push(fault) },
      signal: new AbortController().signal,
    }),
  );
  return { served: [...served].sort(), repeated, endedAtMs: report.endedAtMs };
}

test('a fault with its evidence is not repeated', async () => {
  expect(await run(100, 30_000)).toMatchObject({ served: ['kill', 'pause'], repeated: [] });
});

test('a fault without operations is held until it has them', async () => {
  expect((await run(8000, 0)).served).toEqual([]);
  expect(await run(8000, 30_000)).toMatchObject({ served: ['kill', 'pause'], repeated: ['kill', 'pause'] });
});

test('the repetitions end at their limit', async () => {
  const { served, endedAtMs } = await run(Infinity, 30_000);
  expect(served).toEqual([]);
  expect(endedAtMs - (await run(Infinity, 0)).endedAtMs).toBeLessThanOrEqual(31_000);
});
