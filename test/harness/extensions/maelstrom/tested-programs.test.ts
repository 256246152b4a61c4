import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TestedPrograms } from '../../../../harness/run/observe/tested-programs.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { writeProject } from '../../../support/project.ts';

const request = { ...defaults, nodes: 1, seed: 1, bugs: [], options: {} };

test('a Maelstrom node is listed with the program that it wraps, and with a later version of that', async () => {
  const directory = writeProject({
    'node.sh': '#!/bin/sh\nexec "$(dirname "$0")/target/echo"\n',
    'target/echo': '\0a',
  });
  const lines: string[] = [];
  const system = `maelstrom:${join(directory, 'node.sh')}`;
  const programs = await TestedPrograms.of(plan({ ...request, system, workload: 'echo' }), (line) => lines.push(line));
  writeProject({ 'target/echo': '\0b' }, directory);
  programs.checkAtEnd();
  expect(programs.list.map(({ name }) => name)).toEqual(['echo', 'node.sh', 'echo, changed during the run']);
  expect(lines).toEqual([expect.stringContaining('echo changed during the run')]);
});
