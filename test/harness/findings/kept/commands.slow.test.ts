import { once } from 'node:events';
import { appendFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { start } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';
import { writeProject } from '../../../support/project.ts';

const root = join(import.meta.dirname, '../../../..');
const finding = 'faultline-findings/lost-write-kill.yaml';

/** A copy of a project with a kept finding, at another path. */
function checkout(defects: string) {
  const project = writeProject({});
  cpSync(join(root, 'test/testdata/kept-v1'), project, { recursive: true });
  writeFileSync(join(project, 'defects'), defects);
  return project;
}

const inProject = (cwd: string) => (line: string) => start(line.split(' '), { cwd }).ended;

function edit(path: string, from: string | RegExp, to: string) {
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
}

test('a kept finding fails until it is accepted, and a second bug is new', async () => {
  const project = checkout('forgets');
  const faultline = inProject(project);
  const recurred = await faultline('test --junit junit.xml');
  expect([recurred.code, recurred.stdout]).toEqual([1, expect.stringContaining('lost-write-kill has recurred')]);
  expect(readFileSync(join(project, 'junit.xml'), 'utf8')).toMatch(/name="lost-write-kill".*<failure/);

  expect((await faultline('keep lost-write-kill --accept ticket-412')).code).toBe(0);
  writeFileSync(join(project, 'defects'), 'forgets invents');
  const campaign = 'campaign --system tags.yaml --workload set --nemesis none --rate 50 --time-limit 2s';
  const second = await faultline(campaign);
  expect(second.code, second.stderr).toBe(1);
  expect(second.stdout).toContain('lost-write-kill shows a new finding');
  expect(second.stdout).toMatch(/^new: phantom value: 1 run/m);
});

test('a fixed finding passes in Vitest, unless its fault misses the server', nightly, async () => {
  const project = checkout('');
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'));
  const source = `import { testKeptFindings } from '${join(root, 'harness/api/vitest.ts')}';\nawait testKeptFindings();\n`;
  writeFileSync(join(project, 'kept.test.mjs'), source);
  const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run'];
  const { all } = await execa(process.execPath, vitest, { cwd: project, all: true, env: { NO_COLOR: '1' } });
  expect(all).toMatch(/Tests +1 passed/);

  // The server has no peers, so no partition can reach it.
  edit(join(project, finding), /kind: kill, node: n1/, 'kind: cut, links: [[n1, n2]]');
  edit(join(project, finding), 'needs: [kill]', 'needs: [partition]');
  const missed = await inProject(project)('test --json');
  expect([missed.code, JSON.parse(missed.stdout).state], missed.stdout).toEqual([2, 'undecided']);
});

test('a server that the kill does not reach prevents a pass, unless it is declared', nightly, async () => {
  const outside = createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1');
  onTestFinished(() => void outside.close());
  await once(outside, 'listening');
  const { port } = outside.address() as AddressInfo;
  const project = checkout('');
  appendFileSync(join(project, 'tags.mjs'), `(await import('node:net')).connect(${port}, '127.0.0.1');\n`);
  const refused = await inProject(project)('test');
  expect([refused.code, refused.stdout]).toEqual([3, expect.stringContaining(`['127.0.0.1:${port}']`)]);

  appendFileSync(join(project, 'tags.yaml'), `allowServers: ['127.0.0.1:${port}']\n`);
  const blind = await inProject(project)('test');
  expect([blind.code, blind.stdout]).toEqual([2, expect.stringContaining(`${port} that belongs to no node`)]);

  appendFileSync(join(project, 'tags.yaml'), 'allowDoubts: [outside-server]\n');
  const declared = await inProject(project)('test');
  expect([declared.code, declared.stdout]).toEqual([0, expect.stringContaining(`n1 uses a server on port ${port}`)]);
});

test('a recipe fails with its bug, and passes only once its steps have hit often enough', nightly, async () => {
  const project = checkout('forgets');
  cpSync(join(root, 'test/testdata/kept-v2'), project, { recursive: true });
  const path = join(project, 'faultline-findings/lost-write-restart.yaml');
  async function tested(flags = '') {
    const { stdout } = await inProject(project)(`test lost-write-restart --json ${flags}`.trim());
    return JSON.parse(stdout);
  }
  expect(await tested()).toMatchObject({ state: 'recurred' });

  writeFileSync(join(project, 'defects'), '');
  expect(await tested()).toMatchObject({ state: 'not recurred', why: expect.stringMatching(/chance of about \d+%/) });
  expect(await tested('--confirm')).toMatchObject({ state: 'fixed' });

  edit(path, /any step or fault: \d+/, 'any step or fault: 5000');
  expect(await tested('--confirm --for 1s')).toMatchObject({
    state: 'undecided',
    why: expect.stringMatching(/test --confirm --for \d+m/),
  });

  edit(path, 'restart.1,kill', 'restart.1.no-such-group,kill');
  expect(await tested()).toMatchObject({ state: 'undecided', why: expect.stringContaining('completed no step') });
});
