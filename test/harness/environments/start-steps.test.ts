import { expect, test } from 'vitest';
import { StartStepRunner } from '../../../harness/environments/control/start-steps.ts';

const runnerOf = (system: object) =>
  new StartStepRunner({
    system,
    nodes: ['n1'],
    time: { nowNs: () => 0 },
    transport: () => ({ close: async () => undefined }),
    state: () => 'running',
    stopped: new AbortController().signal,
  } as never);

const bootstrap = async () => undefined;

test.each([{ bootstrap }, { topology: { roles: [{ bootstrap }] } }])(
  'a skipped bootstrap gets a note',
  async (system) => {
    const runner = runnerOf(system);
    expect(runner.notes).toEqual(['bootstrap was not run, so the cluster was tested as it was found']);
    await runner.bootstrap(bootstrap, new Set());
    expect(runner.notes).toEqual([]);
  },
);

test('an afterStart that hangs gets a note', () => {
  const runner = runnerOf({ afterStart: () => new Promise(() => undefined) });
  runner.started('n1');
  expect(runner.notes).toEqual(['afterStart never succeeded after the last start of n1: it did not return']);
});
