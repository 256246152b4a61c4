import { expect, test } from 'vitest';
import { runningNode, StartStepRunner } from '../../../harness/environments/control/start-steps.ts';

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
  runner.describeNodes((name) => runningNode(name, { host: '127.0.0.1', port: 8000 }));
  runner.started('n1');
  expect(runner.notes).toEqual(['afterStart never succeeded after the last start of n1: it did not return']);
});

test('a repair gets the nodes of its role at their current addresses, without the spare ones', async () => {
  const received: unknown[] = [];
  const repair = async (_: string, nodes: readonly { address: string }[]) =>
    void received.push(nodes.map(({ address }) => address));
  const runner = runnerOf({ topology: { roles: [{ nodes: ['n1', 'n2', 'n3'], repair }, { nodes: ['db1'] }] } });
  let port = 8000;
  runner.describeNodes((name) => runningNode(name, { host: name === 'n1' ? '::1' : name, port }), ['n3']);
  await runner.repair('n1', new Set());
  port = 9000;
  await runner.repair('n3', new Set());
  expect(received).toEqual([
    ['[::1]:8000', 'n2:8000'],
    ['[::1]:9000', 'n2:9000', 'n3:9000'],
  ]);
});
