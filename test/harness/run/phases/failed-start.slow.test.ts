import { existsSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { start } from '../../../support/command-line.ts';
import { notesProject, writeProject } from '../../../support/project.ts';

const project = notesProject('notes.mjs');
const withStart = (fields: string) => ({
  ...project,
  'notes.yaml': project['notes.yaml']!.replace(', nodes: 1', fields),
});

test('system check quotes and keeps the log of a node that waits', async () => {
  const files = withStart(', nodes: 1, readyWithin: 1s');
  const cwd = writeProject({
    'notes.yaml': files['notes.yaml'].replace('[node,', '[sh,').replace('notes.mjs', 'wait.sh'),
    'wait.sh': 'echo "error: cluster.key is missing"; echo waiting; exec sleep 600\n',
  });
  const { stdout, code } = await start(['system', 'check', 'notes.yaml'], { cwd }).ended;
  expect(stdout).toMatch(/notes\.yaml:3:10: n1 did not respond .* reports: error: cluster\.key is missing\. /);
  expect(stdout).toMatch(/raise 'start\.readyWithin' \(notes\.yaml:3:\d+\)/);
  const [log] = /\S+faultline-system-\S+\.log/.exec(stdout)!;
  expect(existsSync(log)).toBe(true);
  rmSync(log.replace(/(faultline-system-\w+).*/, '$1'), { recursive: true });
  expect(code).toBe(1);
});

test('unconnected copies of a server are undecided, with the advice to start one', async () => {
  const args = 'run --system notes.yaml --workload register --nodes 2 --rate 100 --time-limit 2s --seed 1 --json';
  const { stdout } = await start(args.split(' '), { cwd: writeProject(withStart('')) }).ended;
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'undecided',
    notes: expect.arrayContaining([expect.stringContaining("set nodes: 1; see 'start.nodes' (notes.yaml:3:1)")]),
  });
});
