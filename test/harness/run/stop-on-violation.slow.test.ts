import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RunSummary } from '../../../harness/store/run-summary.ts';
import { faultline, temporaryStore } from '../../support/command-line.ts';

/** End-to-end tests through the CLI, with real servers and real faults. */
const store = temporaryStore();
afterAll(() => store.remove());

const run = (...args: string[]) =>
  faultline(
    ...['run', '--system', 'raft-kv', '--store', store.path, '--rate', '200', '--nemesis', 'partition'],
    ...['--nodes', '3', '--seed', '3', '--stop-on-violation', ...args],
  );

test('a run without a violation runs to completion', async () => {
  const { code, stdout } = await run('--workload', 'register', '--time-limit', '6s', '--json');
  expect({ code, verdict: (JSON.parse(stdout) as RunSummary).verdict }).toEqual({ code: 0, verdict: 'pass' });
});

test('a crash also stops the run, although the history shows no violation', async () => {
  const server = `let asked = 0;
    require('node:http').createServer((request, response) => {
      if (request.url === '/v1/write' && ++asked === 20) throw new Error('worn out');
      response.statusCode = request.url === '/v1/status' ? 200 : 502;
      response.end('{"ok":false,"error":{"code":"unknown","definite":false,"text":"no idea"}}');
    }).listen(Number(process.argv[2]))`;
  writeFileSync(join(store.path, 'frail.cjs'), server);
  const file = join(store.path, 'frail.yaml');
  const start = { command: ['node', 'frail.cjs', '{{clientPort}}'] };
  const status = { request: { path: '/v1/status' }, ready: 'status = 200' };
  writeFileSync(
    file,
    JSON.stringify({ name: 'frail', summary: 'wears out', start, status, serves: ['read', 'write', 'cas'] }),
  );
  const { code, stdout, stderr } = await faultline(
    ...['run', '--system', file, '--workload', 'register', '--nodes', '1', '--time-limit', '10m'],
    ...['--stop-on-violation', '--store', store.path],
  );
  expect(stdout, stderr).toMatch(/violation: n1 crashed: Error: worn out/);
  expect(stdout).toMatch(/stopped early: n1 crashed/);
  expect(code).toBe(1);
});
