import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { maelstromSystemName } from '../../../../harness/extensions/maelstrom/settings.ts';
import { plan } from '../../../../harness/run/plan.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-maelstrom-'));
afterAll(() => rmSync(directory, { recursive: true }));
let files = 0;

function planned({ text = '#!/bin/sh\n', mode = 0o755, args = [] as string[], ...request }) {
  const path = join(directory, `my node ${files++}`);
  writeFileSync(path, text, { mode });
  return plan({
    system: maelstromSystemName(path, args),
    workload: 'echo',
    nemesis: 'none',
    environment: 'local',
    nodes: 2,
    concurrency: '1n',
    rate: 5,
    timeLimit: '1s',
    seed: 1,
    bugs: [],
    options: {},
    ...request,
  });
}

describe('a Maelstrom system', () => {
  it('keeps its arguments as they are, and names its nodes from n0', () => {
    const args = ['a b', '$(c)', '"', ''];
    const { system, nodes } = planned({ args, nodes: 25, options: { latency: '0', availability: 'total' } });
    expect(system.stdio).toMatchObject({ arguments: args, limits: { availability: 1 } });
    expect([nodes[0], nodes.at(-1)]).toEqual(['n0', 'n24']);
    expect(planned({ options: { 'node-names': 'a,b' } }).nodes).toEqual(['a', 'b']);
  });

  it.each([
    [{ mode: 0o644 }, /is not executable; run: chmod \+x '.*my node \d+'/],
    [{ text: '#!/bin/sh\r\n' }, /:1: .* has a Windows line ending/],
    [{ text: '#!/no/such/node\n' }, /:1: the interpreter of "#!\/no\/such\/node" does not exist/],
    [{ system: 'maelstrom:node a.js' }, /does not exist; arguments for the node go after the path/],
    [{ system: 'maelstrom:[1]' }, /expected maelstrom:PATH or/],
    [{ nodes: 101 }, /from 1 to 100/],
    [{ environment: 'docker' }, /expected local or simulated/],
    [{ workload: 'register' }, /unknown Maelstrom workload 'register'/],
    [{ system: 'raft-kv' }, /workload 'echo' is for Maelstrom nodes/],
    [{ options: { availability: '2' } }, /must be total, a number from 0 to 1, or none/],
    [{ options: { 'node-names': 'a,c1' } }, /node name 'c1'/],
    [{ options: { 'node-names': 'a' } }, /expected 2 names/],
  ])('is refused for %o', (request, message) => {
    expect(() => planned(request)).toThrow(message);
  });
});
