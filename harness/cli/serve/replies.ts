import type { FileHandle } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { pagePolicy } from '../../report/html.ts';

/**
 * Sent with every response. No other page may embed it, load it or keep a handle on its window, and MIME sniffing is
 * off.
 */
const securityHeaders = {
  'Cache-Control': 'no-store',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

/** The server's page may run only its own script and connect only to this server. */
export const ownPolicy =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/**
 * A report contains data from clients and nodes, and may come from anywhere. The sandbox gives it an opaque origin, so
 * that even a malicious report can neither query this server nor access its pages.
 */
export const reportPolicy = `${pagePolicy}; sandbox allow-scripts allow-downloads; frame-ancestors 'none'`;

const textPolicy = "default-src 'none'; sandbox; frame-ancestors 'none'";

export interface Reply {
  readonly status?: number;
  readonly type?: string;
  readonly policy?: string;
  readonly body: string | FileHandle;
}

/** Defaults to plain text. */
export async function sendReply(
  response: ServerResponse,
  { status = 200, type = 'text/plain', policy = textPolicy, body }: Reply,
) {
  response.writeHead(status, {
    ...securityHeaders,
    'Content-Type': `${type}; charset=utf-8`,
    'Content-Security-Policy': policy,
  });
  if (typeof body === 'string') {
    response.end(body);
    return;
  }
  // A client that disconnects early is not an error.
  await pipeline(body.createReadStream(), response).catch(() => undefined);
}

export const jsonReply = (value: unknown): Reply => ({ type: 'application/json', body: JSON.stringify(value) });
