/** Where the requests of a recording come from. */
import { createHash } from 'node:crypto';
import { execa } from 'execa';
import type { StateReaders } from '../../../system-under-test/contract/application.ts';
import type { RaceClient } from '../../../system-under-test/contract/race.ts';
import { UsageError } from '../../support/errors.ts';
import { killOrphans } from '../../support/process-table.ts';
import { readTextFile } from '../../support/text-file.ts';
import { Undecided } from '../errors.ts';
import type { Testbed } from '../testbed.ts';
import { readHar } from './har.ts';
import { addMissingCookies } from './missing-cookies.ts';
import { Recording } from './recording.ts';
import { RecordingProxy } from './recording-proxy.ts';

export interface RecordingRequest {
  readonly record?: string | undefined;
  readonly har?: string | undefined;
  readonly origin?: string | undefined;
  readonly fromRequests?: boolean;
  readonly ignore?: readonly string[];
  readonly accept?: readonly string[];
}

export type Source =
  | { readonly kind: 'command'; readonly command: string }
  | { readonly kind: 'har'; readonly recording: Recording }
  | { readonly kind: 'requests' };

/** Undefined if no recording is requested. @throws UsageError */
export function sourceOf({
  record,
  har,
  origin,
  fromRequests,
  ignore = [],
  accept = [],
}: RecordingRequest): Source | undefined {
  const { length } = [record !== undefined, har !== undefined, fromRequests].filter(Boolean);
  if (length > 1) throw new UsageError('expected only one of --record, --har and --from-requests');
  if (origin !== undefined && har === undefined) throw new UsageError('--origin needs --har');
  if (length === 0 && ignore.length + accept.length > 0)
    throw new UsageError(
      "--ignore and --accept are for derived races; a listed race has the fields 'ignore' and 'accept'",
    );
  for (const [flag, values] of Object.entries({ record: [record], har: [har], ignore, accept }))
    if (values.some((value) => value?.trim() === '')) throw new UsageError(`--${flag}: expected a value`);
  if (record !== undefined) return { kind: 'command', command: record };
  if (har !== undefined) return { kind: 'har', recording: readHar(har, origin) };
  return fromRequests ? { kind: 'requests' } : undefined;
}

/** Identifies a command or a HAR file, which may contain credentials. @throws UsageError */
export function digestOfSource({ record, har }: RecordingRequest): string {
  const content = JSON.stringify([record, har && readTextFile(har, 'HAR file')]);
  return createHash('sha256').update(content).digest('hex').slice(0, 8);
}

/** @throws Undecided, or UsageError if a command sends nothing */
export async function record(
  source: Source,
  testbed: Testbed,
  client: RaceClient,
  signal: AbortSignal,
): Promise<Recording> {
  const fromStart = <Result>(send: (http: StateReaders['http']) => Promise<Result>): Promise<Result> =>
    testbed.reset(async (http) => {
      await client.begin(http).catch(undecided('the setup failed: '));
      return send(http);
    });
  if (source.kind === 'har') {
    await addMissingCookies(source.recording, client, fromStart, signal);
    return source.recording;
  }
  return fromStart(async (http) => {
    if (source.kind === 'command') return recordCommand(source.command, testbed, signal);
    const recording = new Recording();
    recording.exchanges.push(...(await client.sample(http).catch(undecided(''))));
    return recording;
  });
}

export const undecided =
  (prefix: string) =>
  ({ message }: Error): never => {
    throw new Undecided(prefix + message);
  };

async function recordCommand(command: string, testbed: Testbed, signal: AbortSignal): Promise<Recording> {
  await testbed.untilIdle();
  signal.throwIfAborted();
  const proxy = new RecordingProxy(testbed.hostOf(testbed.servers[0]!)!, () => testbed.requireIntact());
  const { recording } = proxy;
  testbed.traffic.onServed = ({ kind, shape, exchange }) => {
    if (kind !== 'write' || !testbed.servers.includes(exchange.connection.link.from)) return;
    recording.writeCount++;
    if (!recording.writes.has(shape)) recording.writes.set(shape, recording.exchanges.length);
  };
  const url = await proxy.listen();
  // Vitest overwrites BASE_URL with Vite's base path.
  const env = { BASE_URL: url, FAULTLINE_URL: url };
  // Standard output is for the results. The command leads a process group, so that its process tree can be ended.
  const child = execa(command, { shell: true, env, stdio: ['ignore', 2, 2], detached: true, reject: false });
  const stop = (): void => void (child.pid !== undefined && killOrphans(child.pid));
  for (const one of [signal, proxy.failure.signal]) one.addEventListener('abort', stop);
  const { exitCode, signal: killedBy } = await child;
  signal.removeEventListener('abort', stop);
  stop();
  await proxy.close();
  testbed.traffic.onServed = undefined;
  for (const one of [signal, proxy.failure.signal]) one.throwIfAborted();
  const ending = `ended with ${killedBy ?? `exit code ${exitCode}`}`;
  if (recording.exchanges.length + recording.leftOut.length === 0)
    throw new UsageError(
      `--record: the command ${ending}, and sent no request to the URL in BASE_URL; in Vitest, read FAULTLINE_URL instead, and put a command that contains $BASE_URL in single quotes`,
    );
  if (exitCode !== 0) recording.doubt = `the command ${ending}`;
  return recording;
}
