/** Records the requests, sends them again, and reports what could not be repeated. */

import type { RaceClient } from '../../../system-under-test/contract/race.ts';
import type { Crash } from '../../cluster/environment.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { counted } from '../../support/format.ts';
import type { DecideOptions } from '../decide.ts';
import { Undecided } from '../errors.ts';
import { withMissingWrites } from './divergence.ts';
import type { Recording } from './recording.ts';
import { type ScriptedRequest, scriptOf } from './script.ts';
import { record, type Source } from './source.ts';
import type { Summary } from './summary.ts';
import { type SurveyedRequest, type SurveyOptions, survey } from './survey.ts';

export interface Replay {
  readonly script: readonly SurveyedRequest[];
  /** Processes that had already served the requests did the same again, so the data can be reset without a restart. */
  readonly ignoresMemory: boolean;
}

/** @throws Undecided */
export async function recordAndReplay(
  { source, client }: { readonly source: Source; readonly client: RaceClient },
  options: DecideOptions,
  { coverage, notes, doubts }: Summary,
): Promise<Replay> {
  const { testbed, signal, onProgress } = options;
  signal.throwIfAborted();
  onProgress('');
  // From here on, the application shows more than its idle work.
  testbed.traffic.forgetBackground();
  const recording = await record(source, testbed, client, signal);
  for (const note of recording.notes) notes.add(note);
  if (recording.omitted > 0)
    notes.add(`left out ${counted(recording.omitted, 'request')} for images, scripts, styles or OPTIONS`);
  if (recording.doubt !== undefined) doubts.push(recording.doubt);
  const script = scriptOf(recording.exchanges.splice(0), client);
  // The other sources have the same ids in the replay.
  for (const { route, ambiguous } of source.kind === 'har' ? script : [])
    for (const field of ambiguous)
      notes.add(`${route}: '${field}' was sent unchanged, although it equals a recorded id`);
  const replay = await surveyOf(script, recording, client, options);
  const { script: checked, others } = withMissingWrites(replay.script, recording.writes);
  if (others.length > 0)
    notes.add(
      `not explored: a write that only the recording had, perhaps from a timer, ${client.redactor.excerpt(others[0])}${others.length > 1 ? `, and ${counted(others.length - 1, 'other write')}` : ''}`,
    );
  for (const { node, how } of testbed.crashes.filter((crash) => !replay.ownCrashes.includes(crash)).slice(0, 1))
    doubts.push(`${node} terminated with ${how} without any concurrency`);
  for (const { message } of testbed.takeFailedAssertions())
    doubts.push(`the assertion "${message}" failed without any concurrency`);
  coverage.addRequests(checked, recording.leftOut);
  return { script: checked, ignoresMemory: replay.ignoresMemory };
}

const writesOf = ({ statements }: SurveyedRequest): string[] =>
  statements.flatMap(({ kind, shape }) => (kind === 'write' ? shape : []));

const conductOf = (script: readonly SurveyedRequest[]): string =>
  JSON.stringify(
    script.map((request) => [request.kind, request.status, request.failure === undefined, writesOf(request).sort()]),
  );

/** Tries the same processes first. `ownCrashes` happened then, and may be due to the reset of their data. */
async function surveyOf(
  script: readonly ScriptedRequest[],
  recording: Recording,
  client: RaceClient,
  { testbed, settings, signal, onProgress }: DecideOptions,
): Promise<Replay & { readonly ownCrashes: readonly Crash[] }> {
  function onRequest(at: number): void {
    signal.throwIfAborted();
    onProgress(`replaying request ${at + 1} of ${script.length}`);
  }
  let wait: SurveyOptions['wait'] = 'usual';
  async function replayOn(processes: SurveyOptions['processes']): Promise<SurveyedRequest[]> {
    const replay = await survey(script, testbed, client, { processes, wait, onRequest });
    if (wait === 'patient' || !replay.some(({ writesLate }) => writesLate)) return replay;
    // Only longer waits show which request a late write belongs to.
    wait = 'patient';
    return replayOn(processes);
  }
  // An assertion may compare the data with the process's memory.
  if (!settings.reduces || testbed.hasAssertions)
    return { script: await replayOn('new'), ignoresMemory: false, ownCrashes: [] };

  const first = recording.writeCount === 0 ? await replayOn('new') : undefined;
  const { length } = testbed.crashes;
  const again = await replayOn('same').catch((error: unknown) =>
    error instanceof Undecided || error instanceof EnvironmentError ? [] : Promise.reject(error),
  );
  const ownCrashes = testbed.crashes.slice(length);
  const reference = first ?? (ownCrashes.length === 0 && repeats(recording, again) ? again : await replayOn('new'));
  return {
    script: reference,
    ignoresMemory: ownCrashes.length === 0 && conductOf(reference) === conductOf(again),
    ownCrashes,
  };
}

function repeats({ writes, writeCount }: Recording, replay: readonly SurveyedRequest[]): boolean {
  const written = replay.flatMap(writesOf);
  const shapes = new Set(written);
  return (
    replay.every(({ status, recorded, failure }) => failure === undefined && status === recorded.status) &&
    written.length === writeCount &&
    [...writes.keys()].every((shape) => shapes.has(shape))
  );
}
