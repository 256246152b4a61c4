/** Where the requests of a recording come from. */
import { createHash } from 'node:crypto';
import type { StateReaders } from '../../../../../../system-under-test/contract/application.ts';
import type { AcceptedFinding } from '../../../../../store/race-record.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { readTextFile } from '../../../../../support/text-file.ts';
import type { RaceClient } from '../../../system/race.ts';
import { Undecided } from '../../errors.ts';
import type { DecideOptions } from '../../search/decide.ts';
import { type CommandOptions, recordCommand } from '../tests/command.ts';
import { readHar } from './har.ts';
import { addMissingCookies } from './missing-cookies.ts';
import { Recording } from './recording.ts';

export type DerivationOptions = DecideOptions & CommandOptions;

export interface RecordingRequest {
  readonly record?: string | undefined;
  readonly har?: string | undefined;
  readonly origin?: string | undefined;
  readonly fromRequests?: boolean;
  readonly ignore?: readonly string[];
  readonly accept?: readonly string[];
  /** The entries of the file of accepted findings. A job carries them, since its worker may not have the file. */
  readonly accepted?: readonly AcceptedFinding[] | undefined;
  readonly acceptAll?: boolean | undefined;
  readonly disable?: readonly string[] | undefined;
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
  disable = [],
}: RecordingRequest): Source | undefined {
  const { length } = [record !== undefined, har !== undefined, fromRequests].filter(Boolean);
  if (length > 1) throw new UsageError('expected only one of --record, --har and --from-requests');
  if (origin !== undefined && har === undefined) throw new UsageError('--origin needs --har');
  if (length === 0 && ignore.length + accept.length + disable.length > 0)
    throw new UsageError(
      '--ignore, --accept and --disable are for derived races; a listed race has fields of those names',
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
export async function record(source: Source, client: RaceClient, options: CommandOptions): Promise<Recording> {
  const { testbed, signal } = options;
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
    if (source.kind === 'command') return recordCommand(source.command, client.redactor, options);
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
