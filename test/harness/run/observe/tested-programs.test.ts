import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatedEnvironment } from '../../../../harness/extensions/simulation/environment/simulated.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { TestedPrograms } from '../../../../harness/run/observe/tested-programs.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { parseRunRecord, serialise } from '../../../../harness/store/run-record.ts';
import { writeProject } from '../../../support/project.ts';

const request = {
  ...defaults,
  workload: 'register',
  nodes: 1,
  rate: 10,
  timeLimit: '1s',
  seed: 1,
  bugs: [],
  options: {},
};

test('the record has what the environment says that its nodes run', async () => {
  const environment = simulatedEnvironment();
  const tested = [{ name: 'api', digest: 'sha256:12' }];
  const start = environment.start.bind(environment);
  environment.start = async (...args) => Object.assign(await start(...args), { tested: () => tested });
  const { record } = await simulatedRun(request, { environment: () => environment });
  expect(parseRunRecord(serialise(record))).toMatchObject({ record: { tested } });
});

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
