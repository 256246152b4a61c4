import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import type { Reply } from '../../../harness/client/transport.ts';
import type { Tls } from '../../../system-under-test/contract/http.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';

beforeEach(needs('openssl'));

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

function selfSigned(): { key: string; certificate: string } {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const key = join(directory, 'key');
  const certificate = join(directory, 'certificate');
  const subject = ['-subj', '/CN=faultline', '-addext', 'subjectAltName=IP:127.0.0.1'];
  const files = ['-keyout', key, '-out', certificate];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', ...files, ...subject], {
    stdio: 'ignore',
  });
  const made = { key: readFileSync(key, 'utf8'), certificate: readFileSync(certificate, 'utf8') };
  rmSync(directory, { recursive: true });
  return made;
}

/** Sends one request with the given CA and client certificates. */
async function sendOnce(server: Server, tls: Tls): Promise<Reply> {
  if (!server.listening) {
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
  }
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, base: '/api', tls };
  const transport = new HttpTransport(() => address);
  const reply = await transport.send('n1', { method: 'GET', path: '/x' }, { timeoutMs: 2000 });
  await transport.close();
  return reply;
}

test('mutual TLS works, and a missing or untrusted certificate is a definite failure', async () => {
  const { key, certificate } = selfSigned();
  const options = { key, cert: certificate, ca: certificate, requestCert: true, rejectUnauthorized: true };
  const server = createServer(options, (request, response) => response.end(JSON.stringify(request.url)));
  expect(await sendOnce(server, { ca: certificate, certificate, key })).toMatchObject({ status: 200, body: '/api/x' });
  expect(await sendOnce(server, { certificate, key })).toMatchObject({ kind: 'fail', error: 'untrusted' });
  expect((await sendOnce(server, { ca: certificate })).kind).not.toBe('response');
});

test('a server that prefers HTTP/2 gets HTTP/1.1 and no repeated request', async () => {
  const { key, certificate } = selfSigned();
  const versions: string[] = [];
  const server = createSecureServer({ key, cert: certificate, allowHTTP1: true }, ({ httpVersion }, response) => {
    versions.push(httpVersion);
    // An HTTP/2 client may treat this as permission to retry the request.
    if (httpVersion === '2.0') response.stream.close(constants.NGHTTP2_REFUSED_STREAM);
    else response.socket.destroy();
  });
  expect((await sendOnce(server, { ca: certificate })).kind).not.toBe('response');
  expect(versions).toEqual(['1.1']);
});
