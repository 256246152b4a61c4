/** The connection to Redis or Valkey. */
import { unescape as unescapeUrl } from 'node:querystring';
import type { Redis } from 'ioredis';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { loadPackages } from './packages.ts';

export interface Connection {
  readonly bullmq: typeof import('bullmq');
  /** Reconnects indefinitely. Commands wait while it is disconnected. */
  readonly redis: Redis;
  /** The URL without credentials. */
  readonly address: string;
  /** Reports an error unless it was reported recently. */
  warn(error: unknown): void;
}

const connectLimitMs = 10_000;
const warnAgainMs = 60_000;

/** @throws UsageError if a package is missing or the URL is invalid; EnvironmentError if the server cannot be used */
export async function connect(url: string, notify: (line: string) => void): Promise<Connection> {
  const { address, options } = parseUrl(url);
  hideCredentials(url);
  const { bullmq, Redis } = await loadPackages(notify);
  let state: 'starting' | 'connected' | 'lost' = 'starting';
  const redis = new Redis({
    ...options,
    protocol: 2,
    lazyConnect: true,
    maxRetriesPerRequest: null,
    // Detects a server that disappeared without closing the connection.
    socketTimeout: 60_000,
    retryStrategy: (times: number) => (state === 'starting' ? null : Math.min(100 * times, 2000)),
  });
  const info = await firstReply(redis, address);
  // Otherwise the first command with keys in several slots fails, and is repeated indefinitely.
  if (/^cluster_enabled:1/m.test(info)) {
    redis.disconnect();
    throw new EnvironmentError(
      `--queue: cannot use ${address}: expected a standalone server, found one in cluster mode; use one with cluster-enabled no`,
    );
  }
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1] ?? 'noeviction';
  if (policy !== 'noeviction')
    notify(`warning: ${address} may drop jobs: expected maxmemory-policy noeviction, found ${policy}`);
  state = 'connected';
  const warnedAt = new Map<string, number>();
  const warn = (error: unknown): void => {
    const message = messageOf(error);
    // Network errors are reported once, as a lost connection.
    const isNetwork = error instanceof Error && 'code' in error && typeof error.code === 'string';
    if (isNetwork || redis.status === 'end' || performance.now() < (warnedAt.get(message) ?? 0)) return;
    warnedAt.set(message, performance.now() + warnAgainMs);
    notify(`warning: ${address}: ${message}`);
  };
  redis.on('error', warn);
  redis.on('reconnecting', () => {
    if (state === 'connected') notify(`lost the connection to ${address}; reconnecting`);
    state = 'lost';
  });
  redis.on('ready', () => {
    if (state === 'lost') notify(`reconnected to ${address}`);
    state = 'connected';
  });
  return { bullmq, redis, address, warn };
}

/** An `AggregateError` of several addresses has only a code. */
export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message || ((error as NodeJS.ErrnoException).code ?? error.name) : String(error);

/** Resolves to undefined if `work` takes longer. */
export async function within<Result>(limitMs: number, work: Promise<Result>): Promise<Result | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), limitMs);
  });
  return Promise.race([work, limit]).finally(() => clearTimeout(timer));
}

async function firstReply(redis: Redis, address: string): Promise<string> {
  // `connect` itself rejects with "Connection is closed" whatever the cause.
  let cause: unknown;
  const onError = (error: unknown): void => {
    cause ??= error;
  };
  redis.on('error', onError);
  const reply = redis.connect().then(() => redis.info());
  const info = await within(connectLimitMs, reply).catch(onError);
  if (typeof info === 'string' && cause === undefined) {
    redis.off('error', onError);
    return info;
  }
  redis.disconnect();
  const why = cause === undefined ? `no reply within ${connectLimitMs / 1000} s` : messageOf(cause);
  throw new EnvironmentError(`--queue: cannot use ${address}: ${why.trim().replace(/\.$/, '')}${adviceOn(why)}`);
}

function adviceOn(why: string): string {
  if (/NOAUTH|WRONGPASS/.test(why)) return '; check the credentials, as in redis://USER:PASSWORD@HOST';
  if (/self.signed|unable to (verify|get)/.test(why)) return '; set NODE_EXTRA_CA_CERTS to the certificate of its CA';
  if (/ECONNRESET|EPIPE|ETIMEDOUT|closed|no reply|SSL/.test(why))
    return '; check the address, and use rediss:// if and only if the server uses TLS';
  return '';
}

/** The message never quotes the URL, since the password of an invalid one cannot be located. */
function parseUrl(given: string) {
  const url = URL.canParse(given) ? new URL(given) : undefined;
  if (!url?.hostname || !/^rediss?:\/?\d*$/.test(url.protocol + url.pathname + url.search + url.hash))
    throw new UsageError(
      '--queue: expected redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS; percent-encode special characters in the password',
    );
  const { protocol, host, hostname, port, username, password, pathname } = url;
  const isName = !/^[\d.]+$|^\[/.test(hostname);
  const options = {
    host: hostname.replaceAll(/[[\]]/g, ''),
    port: Number(port || 6379),
    db: Number(pathname.slice(1)),
    ...(username !== '' && { username: unescapeUrl(username) }),
    ...(password !== '' && { password: unescapeUrl(password) }),
    ...(protocol === 'rediss:' && { tls: isName ? { servername: hostname } : {} }),
  };
  return { address: `${protocol}//${host}${pathname}`, options };
}

/** Runs, nodes and threads inherit the environment. */
function hideCredentials(url: string): void {
  const bare = (text: string): string => text.replace(/\/\/.*@/s, '//');
  for (const [name, value = ''] of Object.entries(process.env)) {
    if (name === 'FAULTLINE_QUEUE') process.env[name] = bare(value);
    else if (value.includes(url)) process.env[name] = value.replaceAll(url, () => bare(url));
  }
}
