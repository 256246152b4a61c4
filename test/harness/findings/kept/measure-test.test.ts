import { expect, onTestFinished, test } from 'vitest';
import { defineFault } from '../../../../harness/config/define-fault.ts';
import { faultIn } from '../../../../harness/config/fault-in.ts';
import { measureTest } from '../../../../harness/findings/kept/measure-test.ts';
import { requiredFaults } from '../../../../harness/findings/kept/test-faults.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { registerOwnFaults } from '../../../../nemesis/parse-nemesis.ts';
import { writeProject } from '../../../support/project.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

test("a recipe requires the user's own fault, but does not claim to need it", async () => {
  const wipe = defineFault({ name: 'wipe', summary: 'wipes a node', inject() {}, heal() {}, holds: () => true });
  registerOwnFaults([faultIn(wipe)]);
  onTestFinished(() => registerOwnFaults([]));
  const request = { ...defaults, system: 'raft-kv', workload: 'set', nemesis: 'wipe', seed: 1, bugs: [], options: {} };
  const rate = { failed: 10, replays: 10, seconds: 24, hits: { 'fault wipe': 11, 'any step or fault': 11 } };
  const directory = writeProject({
    'recipe.json': JSON.stringify({ version: 2, kind: 'stale read', request, rate, seen: [] }),
  });
  const records = { record: sampleRun(), verdict: sampleVerdict({ verdict: 'violation' }) };
  const measured = await measureTest(
    { directory, schedule: { request, actions: [] }, records } as never,
    { sought: { kind: 'stale read' }, isFresh: false } as never,
  );
  expect(measured).toMatchObject({ content: { needs: [] }, unsettled: ['wipe'] });
  expect(requiredFaults(measured!.content)).toEqual(['wipe']);
});
