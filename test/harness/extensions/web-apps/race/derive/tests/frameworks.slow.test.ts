import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from 'vitest';
import { frameworksProject, listen } from './frameworks-project.ts';

const { run, expectReports } = frameworksProject();
const isInstalled = async (command: string) => process.env.CI || !(await run(command, { reject: false })).failed;

test.for([
  ['unittest', 'clients.Clients.'],
  ['pytest', 'clients.py::Clients::'],
])('Django, FastAPI and Flask are recorded under %s', async ([runner, prefix], context) => {
  context.skip(!(await isInstalled('/usr/bin/python3 -c "import django, flask, fastapi, httpx, pytest"')));
  const tests = ['django', 'fastapi', 'flask'].map((name) => `${prefix}test_${name}`);
  await expectReports(`/usr/bin/python3 -m ${runner} clients.py`, tests);
});

test('Rack::Test is recorded', async (context) => {
  context.skip(!(await isInstalled('ruby -rrack/test -e 0')));
  await expectReports('ruby rack_test.rb', ['rack_test.rb:6'], false);
});

test("a mistake in a user's hook is named", async () => {
  const { socket, failure } = await listen();
  connect(socket).end('{"method":"POST","url":"/","headers":[]}\n').resume();
  await once(failure.signal, 'abort');
  expect(failure.signal.reason.message).toMatch(/first line that a hook sent is invalid: .*path/);
});
