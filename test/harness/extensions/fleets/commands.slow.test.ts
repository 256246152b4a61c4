import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { faultline, type RunningCommand, start, temporaryStore } from '../../../support/command-line.ts';
import {
  checkpointed,
  freePort,
  QueueServer,
  serverProgram,
  startWorker,
  until,
} from '../../../support/queue-server.ts';

const scratch = temporaryStore();
const at = (name: string): string => join(scratch.path, name);
afterAll(scratch.remove);

const seeds = 20;
const simulate = (store: string, ...more: string[]): string[] => [
  ...['simulate', '--system', 'raft-kv', '--workload', 'register', '--nemesis', 'kill', '--nodes', '3'],
  ...['--time-limit', '3s', '--rate', '20', '--seeds', `1..${seeds}`, '--json', '--store', at(store), ...more],
];

function summaryIn({ stdout, stderr }: { stdout: string; stderr: string }): object {
  expect(stdout, stderr).not.toBe('');
  const { digest, seeds, events, verdict } = JSON.parse(stdout);
  return { digest, seeds, events, verdict };
}

describe.skipIf(serverProgram === undefined)('commands with --queue', () => {
  let server: QueueServer;
  let local: object;
  const workers: RunningCommand[] = [];
  const addWorker = async () => workers.push(await startWorker(server.url, '--lock-duration', '4s'));

  beforeAll(async () => {
    server = await QueueServer.start();
    const [alone] = await Promise.all([faultline(...simulate('local', '--jobs', '1')), addWorker(), addWorker()]);
    local = summaryIn(alone);
  });
  afterAll(async () => {
    for (const { child } of workers) child.kill('SIGKILL');
    await server[Symbol.asyncDispose]();
  });

  test('two workers give the digest of a local run', async () => {
    const done = await faultline(...simulate('two', '--queue', server.url));
    expect(summaryIn(done)).toEqual({ ...local, seeds });
  });

  test("a campaign's violation reaches the submitter's store, with the JUnit cases of a local campaign", async () => {
    const fields = { workloads: 'register', nemeses: 'partition', environment: 'simulated', seed: 1, rate: 100 };
    writeFileSync(at('bug.yaml'), JSON.stringify({ ...fields, bugs: ['stale-follower-read'], 'time-limit': '5s' }));
    const campaign = async (name: string, ...more: string[]) => {
      const output = ['--json', '--store', at(name), '--junit', at(`${name}.xml`)];
      const { code, stdout, stderr } = await faultline('campaign', at('bug.yaml'), ...output, ...more);
      expect(code, stderr).toBe(1);
      const cases = readFileSync(at(`${name}.xml`), 'utf8').match(/<(testcase|failure) [^>]*>/g)!;
      return { run: JSON.parse(stdout.split('\n')[0]!), cases: cases.map((tag) => tag.replace(/ time="[^"]*"/, '')) };
    };
    const [here, there] = await Promise.all([campaign('here'), campaign('there', '--queue', server.url)]);
    expect(there.cases).toEqual(here.cases);
    expect(there.run.report.startsWith(at('there'))).toBe(true);
    expect(readFileSync(there.run.report, 'utf8')).toContain('</html>');
  });

  test('a scorecard catches a bug', async () => {
    const options = [
      '--bug',
      'stale-follower-read',
      '--seeds',
      '3',
      '--catches',
      '1',
      '--json',
      '--store',
      at('score'),
    ];
    const { code, stdout, stderr } = await faultline('scorecard', ...options, '--queue', server.url);
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ caught: 1, falseAlarms: 0 });
  });

  test('each seed counts once although workers, the server and the submitter are stopped and killed', async () => {
    const args = simulate('disrupted', '--queue', server.url);
    const first = start(args);
    await until(() => checkpointed(at('disrupted')).length > 0 || first.child.exitCode !== null);
    workers[0]!.child.kill('SIGSTOP');
    workers[1]!.child.kill('SIGKILL');
    first.child.kill('SIGKILL');
    await Promise.all([first.ended, server.restart()]);
    const second = start([...args, '--resume']);
    onTestFinished(() => void second.child.kill('SIGKILL'));
    await addWorker();
    expect(summaryIn(await second.ended)).toEqual(local);
    for (const worker of [workers[0]!, workers[2]!]) {
      worker.child.kill('SIGCONT');
      worker.child.kill('SIGTERM');
      expect(await worker.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('stopped by SIGTERM') });
    }
  });
});

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

test.skipIf(serverProgram === undefined || !hasOpenssl)(
  'a worker connects with TLS, a user and a password',
  async () => {
    const key = at('key.pem');
    const certificate = at('certificate.pem');
    const port = await freePort();
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=queue -addext';
    const files = ['-keyout', key, '-out', certificate];
    execFileSync('openssl', [...request.split(' '), 'subjectAltName=IP:127.0.0.1', ...files], { stdio: 'pipe' });
    await using _server = await QueueServer.start(
      ...[
        '--tls-port',
        String(port),
        '--tls-key-file',
        key,
        '--tls-cert-file',
        certificate,
        '--tls-auth-clients',
        'no',
      ],
      ...['--user', 'default', 'off', '--user', 'fleet', 'on', '>s3cret/@', '~faultline:*', '+@all'],
    );
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('FAULTLINE_QUEUE', `rediss://fleet:s3cret%2F%40@127.0.0.1:${port}`);
    const untrusting = faultline('worker');
    vi.stubEnv('NODE_EXTRA_CA_CERTS', certificate);
    const worker = start(['worker']);
    await worker.said('is ready');
    worker.child.kill('SIGINT');
    const ended = await Promise.all([untrusting, worker.ended]);
    expect(ended).toMatchObject([{ code: 3, stderr: expect.stringContaining('NODE_EXTRA_CA_CERTS') }, { code: 0 }]);
    expect(JSON.stringify(ended)).not.toContain('s3cret');
  },
);
