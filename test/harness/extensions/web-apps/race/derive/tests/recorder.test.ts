import { expect, test, vi } from 'vitest';
import type { Testbed } from '../../../../../../../harness/extensions/web-apps/race/application/testbed.ts';
import { Recorder } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/recorder.ts';
import type { Step } from '../../../../../../../harness/extensions/web-apps/race/traffic/step.ts';

test('what a library declares on first use is no write of the request that it happens in', async () => {
  const traffic = { databases: new Map(), repeatsStartup: ({ shape }: Step) => shape === 'create table jobs' };
  const recorder = new Recorder({ traffic, contexts: { read: vi.fn(), named: vi.fn() } } as unknown as Testbed);
  const add = vi.spyOn(recorder.recording, 'add').mockReturnValue(undefined);
  const finish = await recorder.beginInProcess('a test', 'worker', 'request', undefined);
  const common = { kind: 'write', tables: [], context: { id: 'request' }, exchange: { connection: {} } };
  for (const [shape, use] of [['SADD bindings', 'upkeep'], ['create table jobs'], ['LPUSH jobs', 'enqueue']])
    recorder.onTestStep({ ...common, shape, queue: use && { use } } as unknown as Step);
  finish({ headers: {} } as Parameters<typeof finish>[0], undefined);
  expect(add.mock.lastCall![4]!.changes).toEqual(new Set(['LPUSH jobs']));
});
