/** Records the requests, sends them again, and reports what could not be repeated. */

import type { Crash } from '../../../../../environments/cluster/environment.ts';
import { EnvironmentError } from '../../../../../support/errors.ts';
import { counted } from '../../../../../support/format.ts';
import type { RaceClient } from '../../../system/race.ts';
import { Undecided } from '../../errors.ts';
import { variablePrefix } from '../../recorded-secrets.ts';
import type { DecideOptions } from '../../search/decide.ts';
import { isSafeMethod, type Recording } from '../record/recording.ts';
import { type DerivationOptions, record, type Source } from '../record/source.ts';
import type { Summary } from '../report/summary.ts';
import { scriptWithCopies, surveyedCopies } from '../script/other-users.ts';
import type { ScriptedRequest } from '../script/script.ts';
import { summarize } from '../tests/replay-summary.ts';
import { VariableTrials } from '../tests/variable-trials.ts';
import { type SurveyedRequest, type SurveyOptions, Surveyor } from './survey.ts';
import { includesWrite } from './writes.ts';

interface Replay {
  readonly script: readonly SurveyedRequest[];
  /** Processes that had already served the requests did the same again, so the data can be reset without a restart. */
  readonly ignoresMemory: boolean;
}

export interface FirstReplay extends Replay {
  /** The tables and keys that any recorded request reads. */
  readonly reads: readonly string[];
  /** The tests may have mocked the outside calls that a replay would make. */
  readonly blockOutside: boolean;
  /** The tests' variables that the application has, as templates. */
  readonly environment: Readonly<Record<string, string>>;
}

type Checked = Replay & { readonly ownCrashes: readonly Crash[] };

/** @throws Undecided */
export async function recordAndReplay(
  { source, client }: { readonly source: Source; readonly client: RaceClient },
  options: DerivationOptions,
  summary: Summary,
): Promise<FirstReplay> {
  const { testbed, signal, onProgress } = options;
  const { notes, doubts } = summary;
  signal.throwIfAborted();
  onProgress('');
  // From here on, the application shows more than its idle work.
  testbed.traffic.forgetBackground();
  const recording = await record(source, client, options);
  for (const note of recording.notes) notes.add(note);
  if (recording.omitted > 0)
    notes.add(`left out ${counted(recording.omitted, 'request')} for images, scripts, styles or OPTIONS`);
  if (recording.doubt !== undefined) doubts.push(recording.doubt);
  for (const write of recording.backgroundWrites) summary.writes.addBackground(write);
  const context = { source, recording, client, options, summary };
  const needsStates = recording.isInProcess || recording.hasDirectWrites;
  const { script, ignoresMemory, ownCrashes } = needsStates ? (await fromStates(context))! : await inSequence(context);
  for (const { node, how } of testbed.processes.crashes.filter((crash) => !ownCrashes.includes(crash)).slice(0, 1))
    doubts.push(`${node} terminated with ${how} without any concurrency`);
  for (const { message } of testbed.assertions.takeFailed())
    doubts.push(`the assertion "${message}" failed without any concurrency`);
  const unselected = recording.exchanges.splice(0).filter(() => script[0]?.start !== undefined);
  const reads = new Set([
    ...script.flatMap((request) => request.reads),
    ...unselected.flatMap(({ observation }) => [...observation!.reads]),
  ]);
  const environment = Object.fromEntries(
    // A secret cannot be empty.
    Object.entries(testbed.variables.current).map(([name, value]) => [
      name,
      value && `{{secrets.${variablePrefix}${name}}}`,
    ]),
  );
  return { script, ignoresMemory, reads: [...reads], blockOutside: recording.isInProcess, environment };
}

interface Context {
  readonly source: Source;
  readonly recording: Recording;
  readonly client: RaceClient;
  readonly options: DecideOptions;
  readonly summary: Summary;
}

/** Resolves to undefined if more than `maxLost` kinds of write cannot be replayed. */
async function fromStates(
  { recording, client, options, summary }: Context,
  maxLost = Infinity,
): Promise<Checked | undefined> {
  const trials = new VariableTrials(recording, client, options, (replay) =>
    replay.run().catch((error: unknown) => {
      const done = counted(replay.replayed.size, 'kind');
      if (options.signal.aborted)
        summary.notes.add(
          `stopped before any race, after replaying ${done} of request; raise --time-limit (${options.settings.timeLimitMs / 1000}s), or record fewer tests`,
        );
      throw error;
    }),
  );
  const { replay, otherCrashes, notes } = await trials.choose();
  if (replay.lost.length > maxLost) return undefined;
  if (replay.lost.length > 0 && !(await options.testbed.hasTables()))
    summary.doubts.push(
      "the application's database has no tables, and those that the tests create are not copied; add a role with 'once: true' that creates them",
    );
  summarize(replay, recording, summary);
  for (const note of notes) summary.notes.add(note);
  return { script: replay.script, ignoresMemory: options.settings.reduces, ownCrashes: otherCrashes };
}

/** Sends all requests again, with the values of the new responses. A finding then needs no rows. */
async function inSequence(context: Context): Promise<Checked> {
  const { source, recording, client, options } = context;
  const { coverage, notes, writes } = context.summary;
  const { script, copies } = scriptWithCopies(recording.exchanges, client);
  // The other sources have the same ids in the replay.
  for (const { route, ambiguous } of source.kind === 'har' ? script : [])
    for (const field of ambiguous)
      notes.add(`${route}: '${field}' was sent unchanged, although it equals a recorded id`);
  const replay = await surveyOf(script, recording, client, options);
  const checked = replay.script;
  // No response had the value, as with a code that was mailed. The recorded data may have it.
  const isLost = checked.some(
    ({ failure, writes, entry }, at) =>
      (failure !== undefined || (!writes && !isSafeMethod(entry.method))) &&
      [...(recording.exchanges[at]?.observation?.changes ?? [])].some(
        (change) => failure !== undefined || !checked.some(({ written }) => includesWrite(written, change)),
      ),
  );
  const hasStates = recording.exchanges.every(
    ({ observation }) => observation && !(observation.state instanceof Error),
  );
  const better = isLost && hasStates ? await fromStates(context, 0) : undefined;
  if (better !== undefined) return { ...better, ownCrashes: replay.ownCrashes };
  for (const [write, sender] of recording.writes)
    writes.addSeen(write, checked[recording.exchanges.findIndex(({ observation }) => observation === sender)]?.route);
  coverage.addRequests(checked, recording.leftOut);
  return { ...replay, script: [...checked, ...surveyedCopies(checked, copies)] };
}

const writingShapesOf = ({ statements }: SurveyedRequest): string[] =>
  statements.flatMap(({ kind, shape }) => (kind === 'write' ? shape : []));

const conductOf = (script: readonly SurveyedRequest[]): string =>
  JSON.stringify(
    script.map((request) => [
      request.kind,
      request.status,
      request.failure === undefined,
      writingShapesOf(request).sort(),
    ]),
  );

/** Tries the same processes first. `ownCrashes` happened then, and may be due to the reset of their data. */
async function surveyOf(
  script: readonly ScriptedRequest[],
  recording: Recording,
  client: RaceClient,
  { testbed, settings, signal, onProgress }: DecideOptions,
): Promise<Checked> {
  function onRequest(at: number): void {
    signal.throwIfAborted();
    onProgress(`replaying request ${at + 1} of ${script.length}`);
  }
  const surveyor = new Surveyor(testbed, client);
  // The recording of a command has already waited for what follows its last request.
  let awaitsSilence = recording.exchanges.at(-1)?.observation === undefined;
  async function replayOn(processes: SurveyOptions['processes']): Promise<SurveyedRequest[]> {
    const replay = await surveyor.sendAll(script, { processes, awaitsSilence, onRequest });
    awaitsSilence = false;
    return replay;
  }
  // An assertion may compare the data with the process's memory.
  if (!settings.reduces || testbed.assertions.exist)
    return { script: await replayOn('new'), ignoresMemory: false, ownCrashes: [] };

  const first = recording.writeCount === 0 ? await replayOn('new') : undefined;
  const { length } = testbed.processes.crashes;
  const again = await replayOn('same').catch((error: unknown) =>
    error instanceof Undecided || error instanceof EnvironmentError ? [] : Promise.reject(error),
  );
  const ownCrashes = testbed.processes.crashes.slice(length);
  const reference = first ?? (ownCrashes.length === 0 && repeats(recording, again) ? again : await replayOn('new'));
  return {
    script: reference,
    ignoresMemory: ownCrashes.length === 0 && conductOf(reference) === conductOf(again),
    ownCrashes,
  };
}

function repeats({ writes, writeCount }: Recording, replay: readonly SurveyedRequest[]): boolean {
  const written = new Set(replay.flatMap((request) => [...request.written]));
  return (
    replay.every(({ status, recorded, failure }) => failure === undefined && status === recorded.status) &&
    replay.flatMap(writingShapesOf).length === writeCount &&
    [...writes.keys()].every((write) => includesWrite(written, write))
  );
}
