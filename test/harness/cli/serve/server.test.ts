import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { type IncomingHttpHeaders, request } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningServer, serve } from '../../../../harness/cli/serve/server.ts';
import type { StoreUpdate } from '../../../../harness/report/overview/updates.ts';
import { writeSampleRun } from '../../report/sample-store.ts';

const secret = 'secret outside the store';

let folder: string;
let store: string;
/** The URL path of a run without a report. */
let run: string;
let serving: RunningServer;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'faultline-serve-'));
  store = join(folder, 'store');
  const directory = await writeSampleRun(store, { operations: 40, seed: 1 });
  run = relative(store, directory);
  await writeFile(join(folder, 'secret.txt'), secret);
  await symlink(join(folder, 'secret.txt'), join(directory, 'linked.txt'));
  await symlink(folder, join(store, 'out'));
  await mkdir(join(store, '.hidden'));
  await writeFile(join(store, '.hidden', 'file'), secret);
  await symlink(basename(directory), join(directory, '..', 'latest'));
  serving = await serve({ store, port: 0, name: 'one' });
});
afterAll(async () => {
  await serving.close();
  await rm(folder, { recursive: true, force: true });
});

interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Sends the path verbatim; `fetch` would normalize it. */
async function sendRequest(path: string, headers: Record<string, string> = {}, method = 'GET'): Promise<Reply> {
  const { port } = new URL(serving.url);
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path, method, headers: { Host: `127.0.0.1:${port}`, ...headers } };
    request(options, (response) => {
      const { statusCode: status, headers } = response;
      text(response).then((body) => resolve({ status, headers, body }), reject);
    })
      .on('error', reject)
      .end();
  });
}

describe('files', () => {
  test('of runs are served as text, including through a symbolic link inside the store', async () => {
    const { status, headers, body } = await sendRequest(`/store/${run}/run.json`);
    expect({ status, type: headers['content-type'] }).toEqual({ status: 200, type: 'text/plain; charset=utf-8' });
    expect(JSON.parse(body)).toMatchObject({ seed: 1 });
    expect((await sendRequest(`/store/${join(run, '..', 'latest')}/run.json`)).body).toBe(body);
  });

  test.each([
    ['..', '/store/../secret.txt'],
    ['.. in the middle', '/store/GROUP/../../secret.txt'],
    ['.. with an encoded slash', '/store/..%2fsecret.txt'],
    ['encoded dots', '/store/%2e%2e/secret.txt'],
    ['encoded twice', '/store/%252e%252e/secret.txt'],
    ['backslashes', '/store/..%5csecret.txt'],
    ['an absolute path', '/store//FOLDER/secret.txt'],
    ['an absolute path, encoded', '/store/%2fFOLDER%2fsecret.txt'],
    ['a link to a file outside', '/store/RUN/linked.txt'],
    ['a link to a folder outside', '/store/out/secret.txt'],
    ['a hidden file', '/store/.hidden/file'],
    ['a zero byte', '/store/RUN/run.json%00.txt'],
    ['what cannot be decoded', '/store/%ff'],
    ['a folder', '/store/RUN'],
    ['records of a folder outside', '/records/out'],
    ['records of no run', '/records/GROUP'],
    ['a page that is not there', '/nothing'],
  ])('outside the store are not served: %s', async (_, path) => {
    const written = path.replace('RUN', run).replace('GROUP', run.split('/')[0]!).replace('FOLDER', folder.slice(1));
    const { status, body } = await sendRequest(written);
    expect(status).toBe(404);
    expect(body).not.toContain(secret);
  });

  test('no report is rendered for a run with symbolic links, since it would expose their targets', async () => {
    expect((await sendRequest(`/store/${run}/report.html`)).status).toBe(404);
    const plain = relative(store, await writeSampleRun(store, { operations: 40, seed: 2 }));
    const { status, headers, body } = await sendRequest(`/store/${plain}/report.html`);
    expect({ status, type: headers['content-type'] }).toEqual({ status: 200, type: 'text/html; charset=utf-8' });
    expect(body).toContain('<main id="page">');
  });

  test('a report is sandboxed in its own origin and cannot reach the server', async () => {
    const plain = relative(store, await writeSampleRun(store, { operations: 40, seed: 3 }));
    const policy = (await sendRequest(`/store/${plain}/report.html`)).headers['content-security-policy'];
    expect(policy).toContain("default-src 'none'");
    expect(policy).toMatch(/sandbox(?!.*allow-same-origin)/);
  });
});

describe('requests', () => {
  const own = (): string => new URL(serving.url).host;

  test.each([
    ['another host, as after DNS rebinding', { Host: 'attacker.example:80' }, 421],
    ['a host that begins like this one', { Host: '127.0.0.1.attacker.example' }, 421],
    ['another site', { Origin: 'https://attacker.example' }, 403],
    ['a sandboxed page', { Origin: 'null' }, 403],
    ['another port of this host', { Origin: 'http://127.0.0.1:1' }, 403],
    ['a script or picture of another site', { 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-Mode': 'no-cors' }, 403],
    [
      'a frame in another site',
      { 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-Mode': 'navigate', 'Sec-Fetch-Dest': 'iframe' },
      403,
    ],
  ])('from %s are rejected', async (_, headers, status) => {
    const answer = await sendRequest('/news', headers);
    expect(answer.status).toBe(status);
    expect(answer.body).not.toContain('raft-kv');
  });

  test('from its own pages, tunnels and followed links are served', async () => {
    const link = { 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-Mode': 'navigate', 'Sec-Fetch-Dest': 'document' };
    for (const headers of [{ Origin: `http://${own()}` }, { Host: 'localhost:9000' }, link])
      expect((await sendRequest('/news', headers as Record<string, string>)).status).toBe(200);
  });

  test('with an invalid path are rejected, and the server keeps running', async () => {
    for (const path of ['*%zz', '*', 'http://[', ':80%'])
      expect((await sendRequest(path)).status).toBeGreaterThanOrEqual(400);
    expect((await sendRequest('/')).status).toBe(200);
  });

  test('with a mutating method are rejected', async () => {
    for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS'])
      expect((await sendRequest('/news', {}, method)).status).toBe(405);
  });

  test('get headers that forbid cross-origin reads, framing and MIME sniffing', async () => {
    for (const path of ['/', '/news', `/store/${run}/run.json`]) {
      const { headers } = await sendRequest(path);
      expect(headers['access-control-allow-origin']).toBeUndefined();
      expect(headers['content-security-policy']).toContain("frame-ancestors 'none'");
      expect(headers['x-content-type-options']).toBe('nosniff');
    }
  });
});

test('a port in use gives an error with advice', async () => {
  const port = Number(new URL(serving.url).port);
  await expect(serve({ store, port, name: 'two' })).rejects.toThrow(
    `port ${port} is already in use: choose another with --port`,
  );
});

test('updates contain the changes since a version, or everything after a server restart', async () => {
  const news = async (query: string): Promise<StoreUpdate> =>
    JSON.parse((await sendRequest(`/news?${query}`)).body) as StoreUpdate;
  const { version, runs } = await news('');
  expect(runs.length).toBeGreaterThan(0);
  expect((await news(`version=${version}&server=one`)).runs).toEqual([]);
  expect((await news(`version=${version}&server=earlier`)).runs).toEqual(runs);
  const added = await writeSampleRun(store, { operations: 10, seed: 99 });
  await expect
    .poll(async () => (await news(`version=${version}&server=one`)).runs.map(({ seed, id }) => [seed, id]))
    .toEqual([[99, relative(store, added)]]);
  await rm(added, { recursive: true });
  await expect.poll(async () => (await news(`version=${version}&server=one`)).gone).toEqual([relative(store, added)]);
});
