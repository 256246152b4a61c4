import { describe, expect, it } from 'vitest';
import { maelstromSystemName } from '../../../../../harness/extensions/maelstrom/settings.ts';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../../../../harness/extensions/simulation/seeds/swarm.ts';
import { fewerNodes } from '../../../../../harness/findings/replay/cluster-size.ts';
import { plan } from '../../../../../harness/run/plan.ts';

const request = (mistake: string, more = {}) => ({
  system: maelstromSystemName('test/testdata/maelstrom/mistakes.mjs', [mistake]),
  workload: 'echo',
  nemesis: 'none',
  environment: 'simulated',
  nodes: 1,
  concurrency: '1n',
  rate: 5,
  timeLimit: '2s',
  seed: 1,
  bugs: [],
  options: {},
  ...more,
});

describe('Maelstrom nodes on virtual time', () => {
  it('get network faults with proof if they exchange messages', async () => {
    const system = maelstromSystemName('examples/maelstrom/broadcast.mjs', []);
    const settings = { system, workload: 'broadcast', nemesis: 'partition,link', nodes: 3, timeLimit: '10s' };
    const { record } = await simulatedRun(request('none', settings));
    expect(record.faults.filter(({ proven }) => proven > 0).map(({ name }) => name)).toEqual(['partition', 'link']);
  });

  it('get every fault that applies, and replay to the same history', async () => {
    const all = request('none', { nemesis: 'all', nodes: 3, rate: 20, timeLimit: '20s', options: { latency: '10' } });
    const { record, verdict, history, schedule } = await simulatedRun(all);
    expect(verdict.verdict, verdict.why).toBe('pass');
    const proven = record.faults.filter(({ proven }) => proven > 0).map(({ name }) => name);
    expect(proven).toEqual(['kill', 'pause', 'clock']);
    const unused = record.skippedFaults!.filter(({ reason }) => reason.endsWith('never exchanged data'));
    expect(unused.map(({ name }) => name)).toEqual(['partition', 'link']);
    expect((await simulatedRun(all)).history).toBe(history);
    const ofClients = (text: string) => text.replaceAll(/^.*"nemesis".*\n|"index":\d+,/gm, '');
    const replayed = await simulatedRun(all, { schedule: schedule! });
    const first = (text: string) => ofClients(text).split('\n').slice(0, 800);
    expect(first(replayed.history)).toEqual(first(history));
    const smaller = fewerNodes(schedule!, 0, 1)!;
    expect(new Set(smaller.operations.map(({ node }) => node))).toEqual(new Set(['n0', 'n1']));
  });

  it('pass with few operations at a low rate, and are undecided without any', async () => {
    const few = await simulatedRun(request('none', { rate: 1, nodes: 2, nemesis: 'partition', timeLimit: '6s' }));
    expect(few.verdict.verdict, few.verdict.why).toBe('pass');
    expect((await simulatedRun(request('none', { rate: 0 }))).verdict.why).toContain('0 echo operations succeeded');
  });

  it('may return 64-bit ids that differ only in their last bits', async () => {
    const { verdict, history } = await simulatedRun(request('none', { workload: 'unique-ids' }));
    expect(verdict.verdict, verdict.why).toBe('pass');
    expect(history).toContain('"4611686018427387907"');
  });

  it('get the messages of their peers only after they have answered init', async () => {
    const { verdict, record } = await simulatedRun(request('slow-init', { nodes: 3 }));
    expect([verdict.verdict, record.messages?.servers]).toEqual(['pass', { sent: 9, received: 9 }]);
  });

  it('get swarms without kills', () => {
    const { system } = request('none');
    const plans = Array.from({ length: 40 }, (_, seed) => plan(swarmRequest({ system, workload: 'echo' }, seed)));
    const faults = plans.flatMap(({ nemesis }) => nemesis.split(',').map((fault) => fault.split(':')[0]));
    expect(new Set(faults.filter((name) => name !== 'none'))).toEqual(new Set(['partition', 'link', 'pause']));
  });

  it.each([
    ['exit', /n0 did not start: it terminated with exit code 1; its log ends with: Error: no such table/],
    ['debug-at-start', /n0 did not start: it printed a line .* \(write debug output to stderr\): got init/],
    ['init-without-reply-to', /no in_reply_to in the body \(expected 1, .*"type":"init_ok"/],
    ['unknown-dest', /dest "client" is no node, client or service: \{"src":"n0"/],
    ['envelope-at-start', /n0 did not start: it sent a message with the field "ttl" outside its body/],
    ['no-newline', /no reply to init within 10 s; its output lacks a final newline: \{"src":"n0"/],
    ['unflushed', /it printed nothing to stdout; .* and flush it/],
  ])('do not start after the mistake %s', async (mistake, message) => {
    await expect(simulatedRun(request(mistake))).rejects.toThrow(message);
  });

  it.each([
    ['debug', /n0 printed a line to stdout that is not a JSON message .*: got echo/],
    ['envelope', /n0 sent a message with the field "ttl" outside its body/],
    ['no-reply-to', /n0 replied with no in_reply_to in the body .*"type":"echo_ok"/],
    ['extra-field', /n0 replied with an invalid body .*note.*"type":"echo_ok"/],
  ])('violate the protocol with the mistake %s', async (mistake, message) => {
    const { verdict } = await simulatedRun(request(mistake));
    expect([verdict.verdict, verdict.why]).toEqual(['violation', expect.stringMatching(message)]);
    expect(verdict.diagnosis?.sentence).toMatch(message);
  });
});
