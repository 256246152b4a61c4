import type { IncomingMessage } from 'node:http';

/**
 * Checking the `Host` header against these defeats DNS rebinding: another site's page cannot have one of these names.
 */
const loopbackHosts = new Set(['127.0.0.1', 'localhost', '[::1]']);

export interface Rejection {
  readonly status: number;
  readonly why: string;
}

/**
 * Rejects a request unless it is read-only and comes from the user or a page of this server. Any port is accepted,
 * because a tunnel may forward from a different one.
 */
export function rejectionOf({ method, headers }: Pick<IncomingMessage, 'method' | 'headers'>): Rejection | undefined {
  if (method !== 'GET' && method !== 'HEAD')
    return { status: 405, why: 'this server is read-only: only GET and HEAD are allowed' };
  const { host = '', origin } = headers;
  if (!loopbackHosts.has(host.replace(/:\d+$/, '').toLowerCase()))
    return { status: 421, why: 'the Host header must be 127.0.0.1 or localhost' };
  if (origin !== undefined && origin !== `http://${host}`)
    return { status: 403, why: 'cross-origin requests are not allowed' };
  // Covers requests without an Origin header, such as images and scripts on other sites. Following a link is allowed.
  const isLink = headers['sec-fetch-mode'] === 'navigate' && headers['sec-fetch-dest'] === 'document';
  const site = headers['sec-fetch-site'] ?? 'none';
  if (site !== 'same-origin' && site !== 'none' && !isLink)
    return { status: 403, why: 'cross-origin requests are not allowed' };
  return undefined;
}
