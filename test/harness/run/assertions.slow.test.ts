import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultline } from '../../support/command-line.ts';
import { notesProject, notesServer, writeProject } from '../../support/project.ts';

/** Like the SDKs, each process truncates the output. */
const asserting = `import { writeFileSync } from 'node:fs';
const report = (assert_type, message) => writeFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, JSON.stringify({
  antithesis_assert: { assert_type, message, id: message, hit: true, must_hit: true, condition: false,
    location: { file: import.meta.url, begin_line: 3 }, details: { password: process.env.PASSWORD } },
}) + '\\n');
report('always', 'seats remain');
report('sometimes', 'a retry');
`;

test("a node's failed assertion is a violation of the run and of its stored copy", async () => {
  const files = notesProject('notes.mjs');
  const project = writeProject({
    'notes.yaml': files['notes.yaml']!.replace('nodes: 1', "nodes: 1, environment: { PASSWORD: '{{secrets.run}}' }"),
    'notes.mjs': asserting + notesServer(),
  });
  const system = join(project, 'notes.yaml');
  const store = join(project, 'store');
  const run = await faultline('run', '--system', system, '--store', store, '--workload=register', '--time-limit=1s');
  expect(run.code, run.stderr).toBe(1);
  expect(run.stdout).toContain('violation: Assertion always "seats remain" failed at notes.mjs:3');
  expect(run.stdout).toContain('{"password":"***"}');
  expect(run.stdout).toContain('sometimes "a retry" at notes.mjs:3 never held');

  const junit = join(project, 'junit.xml');
  const checked = await faultline('check', join(store, 'latest'), '--junit', junit);
  expect(checked.code).toBe(1);
  expect(checked.stdout).toContain('never held');
  expect(readFileSync(junit, 'utf8')).toContain('message="always &quot;seats remain&quot; failed at notes.mjs:3');
});
