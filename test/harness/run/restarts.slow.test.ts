import { expect, test } from 'vitest';
import { start } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';
import { writeProject } from '../../support/project.ts';

const server = `
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, directory, habit] = process.argv.slice(2);
const [log, pidFile] = [directory + '/log', directory + '/pid'];
if (habit === 'pid-file') {
  const previous = existsSync(pidFile) && readFileSync(pidFile, 'utf8');
  if (previous && existsSync('/proc/' + previous)) throw new Error('already running');
  writeFileSync(pidFile, String(process.pid));
}
const lines = existsSync(log) ? readFileSync(log, 'utf8').split('\\n').filter((line) => line.endsWith(';')) : [];
let hasFailed = false;
createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (request.method === 'PUT' && habit === 'crashes') throw new Error('no writes today');
  if (request.method === 'PUT' && !hasFailed) {
    try {
      appendFileSync(log, '\\n' + key + ' ' + value + ';');
      lines.push(key + ' ' + value + ';');
    } catch {
      hasFailed = true;
    }
  }
  const elements = lines.filter((line) => line.startsWith(key + ' ')).map((line) => parseInt(line.split(' ')[1]));
  response.writeHead(hasFailed ? 503 : 200).end(JSON.stringify(elements));
}).listen(Number(port), '127.0.0.1');
`;

const project = (habit: string, more = '') =>
  writeProject({
    'server.mjs': server,
    // The shell stays, so a kill orphans the server.
    'start.sh': 'node server.mjs "$@"\nexit $?\n',
    'sets.yaml': `name: sets
summary: sets in a log
start: { command: [sh, start.sh, '{{clientPort}}', '{{directory}}', ${habit}], nodes: 1 }
status: { request: { path: /status } }
operations:
  set-add: { request: { method: PUT, path: '/{{key}}/{{value}}' }, answers: [{ when: status = 200, ok: true }] }
  set-read: { request: { path: '/{{key}}' }, answers: [{ when: status = 200, ok: body }] }
${more}`,
  });

async function run(cwd: string, nemesis: string, timeLimit: string) {
  const args = `run --system sets.yaml --workload set --rate 50 --seed 1 --json --nemesis ${nemesis} --time-limit ${timeLimit}`;
  return JSON.parse((await start(args.split(' '), { cwd }).ended).stdout);
}

const restartNote = expect.stringMatching(/n1 was restarted, because it was not ready \d+ s after a full disk/);

test('a node that stops serving at a full disk is restarted, and is a suspect', async () => {
  const { verdict, doubts } = await run(project('none'), 'disk:full=1s+60s', '10s');
  expect([verdict, doubts]).toMatchObject(['undecided', [{ kind: 'needs-restart', what: restartNote }]]);
});

test('unless the system declares that it needs the restart', nightly, async () => {
  const { verdict, declared } = await run(project('none', 'allowDoubts: [needs-restart]'), 'disk:full=1s+60s', '10s');
  expect({ verdict, declared }).toEqual({ verdict: 'pass', declared: [restartNote] });
});

test('with a progress bound, it must recover by itself', nightly, async () => {
  const { verdict, notes = [] } = await run(project('none', 'progress: { within: 2s }'), 'disk:full=1s+60s', '8s');
  expect(verdict).not.toBe('pass');
  expect(notes).not.toContainEqual(restartNote);
});

test('a system that excludes kills is not restarted either', nightly, async () => {
  const { verdict, notes = [] } = await run(project('none', 'excludeFaults: [kill]'), 'disk:full=1s+60s', '10s');
  expect(verdict).toBe('undecided');
  expect(notes).not.toContainEqual(restartNote);
});

test("a restarted node does not find its predecessor's process id in use", async () => {
  const { verdict, why } = await run(project('pid-file'), 'kill=100ms+1s', '6s');
  expect(verdict, why).toBe('pass');
});

test('system check reports a node that crashes during the checks', async () => {
  const { stdout } = await start(['system', 'check', 'sets.yaml'], { cwd: project('crashes') }).ended;
  expect(stdout).toMatch(
    /no {2}the nodes stay up\n.*n1 crashed with exit code 1; its log ends with: Error: no writes today/,
  );
});
