/** `faultline serve` shows the stored and running tests of a store in a web browser. */

import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import type { Bundle } from '../../report/bundle.ts';
import { htmlDocument } from '../../report/html.ts';
import type { RunDetails } from '../../report/overview/updates.ts';
import { h } from '../../report/preact.js';
import { shippedBundle } from '../../report/shipped-bundle.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { readHead } from '../../store/record-heads.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { rejectionOf } from './guard.ts';
import { jsonReply, ownPolicy, type Reply, reportPolicy, sendReply } from './replies.ts';
import { servedReport } from './served-report.ts';
import { openInStore, runInStore } from './store-file.ts';
import { StoreUpdates } from './store-updates.ts';

export interface RunningServer {
  readonly url: string;
  close(): Promise<void>;
}

export interface ServeOptions {
  readonly store: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** A unique id of this server instance. */
  readonly name: string;
}

/** Serves a store read-only on the loopback interface. @throws EnvironmentError */
export async function serve({ store, port, name }: ServeOptions): Promise<RunningServer> {
  const served: ServerContext = {
    store,
    updates: new StoreUpdates(store, name),
    page: await shippedBundle('overview'),
  };
  const server = createServer((request, response) => {
    handleRequest(request, served)
      .catch((error: Error): Reply => ({ status: error instanceof UsageError ? 404 : 500, body: `${error.message}\n` }))
      .then((found) => sendReply(response, found))
      .catch(() => response.destroy());
  });
  await listen(server, port);
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async close() {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
      served.updates.close();
    },
  };
}

function listen(server: Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const inUse = `port ${port} is already in use: choose another with --port, or use --port 0 to pick a free one`;
      const why = error.code === 'EADDRINUSE' ? inUse : `port ${port} cannot be used: ${error.message}`;
      reject(new EnvironmentError(why));
    });
    server.listen(port, '127.0.0.1', resolve);
  });
}

interface ServerContext {
  readonly store: string;
  readonly updates: StoreUpdates;
  readonly page: Bundle;
}

async function handleRequest(request: IncomingMessage, { store, updates, page }: ServerContext): Promise<Reply> {
  const refused = rejectionOf(request);
  if (refused !== undefined) return { status: refused.status, body: `${refused.why}\n` };
  const address = `http://localhost${request.url}`;
  if (!request.url?.startsWith('/') || !URL.canParse(address)) return { status: 400, body: 'invalid request path\n' };
  const { pathname, searchParams } = new URL(address);
  const [, kind, path = ''] = /^\/([^/]*)\/?(.*)$/.exec(pathname)!;
  switch (kind) {
    case '':
      return { type: 'text/html', policy: ownPolicy, body: document };
    case 'page.js':
      return { type: 'text/javascript', body: page.js };
    case 'page.css':
      return { type: 'text/css', body: page.css };
    case 'news': {
      const { version, server = '' } = Object.fromEntries(searchParams);
      return jsonReply(await updates.since(Number(version) || 0, server));
    }
    case 'records': {
      const run = await runInStore(store, path);
      return run === undefined ? notFound : jsonReply(await recordsOf(run));
    }
    case 'store':
      return fileOf(store, path, updates);
    default:
      return notFound;
  }
}

const notFound: Reply = { status: 404, body: 'not found\n' };

const links = [h('link', { rel: 'icon', href: 'data:,' }), h('link', { rel: 'stylesheet', href: '/page.css' })];
const document = htmlDocument('faultline', links, [
  h('noscript', null, 'This page needs JavaScript; ', h('code', null, 'faultline runs'), ' lists the runs too.'),
  h('main', { id: 'page' }),
  h('script', { src: '/page.js' }),
]);

async function recordsOf(run: string): Promise<RunDetails> {
  const [record, verdict] = await Promise.all([readRunRecord(run), readVerdictRecord(run)]);
  return {
    head: readHead(run),
    run: record.ok ? record.record : undefined,
    verdict: verdict.ok ? verdict.record : undefined,
  };
}

async function fileOf(store: string, path: string, updates: StoreUpdates): Promise<Reply> {
  if (path.endsWith(`/${files.report}`)) {
    const page = await servedReport(store, dirname(path), updates);
    return page === undefined ? notFound : { type: 'text/html', policy: reportPolicy, body: page };
  }
  const file = await openInStore(store, path);
  return file === undefined ? notFound : { body: file };
}
