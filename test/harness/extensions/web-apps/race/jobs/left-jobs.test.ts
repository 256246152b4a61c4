import { expect, test } from 'vitest';
import { silenceOf } from '../../../../../../harness/extensions/web-apps/race/attribution/silence.ts';
import { LeftJobs } from '../../../../../../harness/extensions/web-apps/race/jobs/left-jobs.ts';
import type { Step } from '../../../../../../harness/extensions/web-apps/race/traffic/step.ts';
import { VirtualTime } from '../../../../../support/virtual-time.ts';
import { key, ScriptedQueues } from '../queues/scripted-queues.ts';

interface Scene {
  /** What the worker does once its fetch is released. */
  readonly worker: 'nothing' | 'takes the job' | 'writes';
  readonly isFetchHeld?: boolean;
  readonly isJobVisible?: boolean;
}

/** An execution leaves a job in `queue:reports`, while the worker seems to wait on `queue:mail` only. */
function sceneOf({ worker, isFetchHeld = true, isJobVisible = true }: Scene) {
  const scripted = new ScriptedQueues();
  const fetch = scripted.send('worker1', 'BRPOP queue:mail 2');
  const { queue } = fetch.queue!;
  const message = JSON.stringify({ jid: 'a', class: 'Report', args: [] });
  let changes = isJobVisible ? [key('queue:reports', 'list', [message])] : [];
  const ended = {
    steps: [scripted.send('app1', `LPUSH queue:reports ${message}`, 'unknown')],
    work: { unrun: queue.jobsIn(changes, 'after').map((job) => ({ queue, job, why: 'no worker' })) },
  } as never;
  const traffic = {
    releases: 0,
    queues: scripted.queues,
    gate: { held: isFetchHeld ? [fetch] : [], fetching: [] },
    databases: new Map([['store', { changes: async () => changes }]]),
    onServed: undefined as ((step: Step) => void) | undefined,
    pause: async () => undefined,
    set mode(_: string) {
      this.releases++;
      if (worker === 'takes the job') changes = [];
      if (worker === 'writes') this.onServed!(scripted.send('worker1', 'INCR reports', 'unknown'));
    },
  };
  const time = new VirtualTime();
  function race(): Promise<void> {
    const leftJobs = new LeftJobs({
      time,
      traffic,
      hangMs: 1000,
      silence: silenceOf(100),
      isBusy: () => false,
    } as never);
    leftJobs.add(ended, { isSerial: true, requests: [0] });
    return time.run(leftJobs.requireNoWorker(async () => ended));
  }
  return { race, traffic };
}

test('a job that the workers leave alone belongs to another queue, and is offered only once', async () => {
  const { race, traffic } = sceneOf({ worker: 'nothing' });
  await race();
  await race();
  expect(traffic.releases).toBe(1);
});

test.each(['takes the job', 'writes'] as const)('there is no pass if the worker then %s', async (worker) => {
  await expect(sceneOf({ worker }).race()).rejects.toThrow(
    /^job Report stayed in store\/Sidekiq .*\(worker1 waits on queue:mail\).*'queues: false' in the role store$/,
  );
});

test('there is no pass if a worker acts on a job that the format cannot see', async () => {
  await expect(sceneOf({ worker: 'writes', isJobVisible: false }).race()).rejects.toThrow(/^a job stayed in/);
});

test('there is no pass if the worker never asks for a job', async () => {
  await expect(sceneOf({ worker: 'nothing', isFetchHeld: false }).race()).rejects.toThrow(
    /no worker asked for a job within 1 s/,
  );
});
