/** The work of `faultline keep`: shrinks a run, measures it, and writes its file. */

import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { basicFaultOf } from '../../nemesis/actions/basic-fault.ts';
import { formatList } from '../diagnosis/grammar.ts';
import { formatStory } from '../diagnosis/story.ts';
import { hasVirtualTime } from '../environments/catalogue.ts';
import { readAcceptance, soughtIn, unexplainedBy } from '../findings/kept/accepted.ts';
import { doubtsAfterAccepting, doubtsCausedBy } from '../findings/kept/accepted-doubts.ts';
import { faultsIn } from '../findings/kept/fault-subsets.ts';
import { enoughFailures, extended, identityOf } from '../findings/kept/keep.ts';
import {
  type KeptContent,
  keptDirectory,
  keptFiles,
  nameOfKept,
  readKept,
  serialiseKept,
  writeIdentity,
} from '../findings/kept/kept-file.ts';
import { type FailedRun, measureTest } from '../findings/kept/measure-test.ts';
import { portable } from '../findings/kept/project-paths.ts';
import { requiredFaults } from '../findings/kept/test-faults.ts';
import { readRunRecords } from '../findings/replay/baseline.ts';
import { LocalReplayer } from '../findings/replay/local-replayer.ts';
import { failuresOf, recurrenceIn, recurs, type Symptom } from '../findings/replay/same-violation.ts';
import { ShrinkProgress } from '../findings/replay/shrink-progress.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import type { OtherFailure } from '../store/diagnosis.ts';
import { isSuspect, isSuspectKind } from '../store/doubts.ts';
import { readActions } from '../store/read-actions.ts';
import { readRecipe } from '../store/recurrence.ts';
import { readReproduction } from '../store/reproduction.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { findStored } from '../store/stored-directory.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { monotonicMs, requireWritable } from '../support/host.ts';
import { withoutDirectories } from '../support/log-text.ts';
import { oneLine } from '../support/terminal.ts';
import { timeLimit } from '../support/time-limit.ts';
import { type Args, requiredText, text } from './command.ts';
import { threadsOf } from './parallel-runs.ts';
import { shrinkDefaults, shrinkRun, shrinkTimeOf } from './replay-shrink.ts';
import { resolveSchedule } from './resolve-schedule.ts';

export interface Kept {
  /** Absent if the finding cannot be kept. */
  readonly path?: string;
  /** Sentences for the user. */
  readonly lines: readonly string[];
}

/** Of `--shrink-time`. The rest improves the rate, and finds out which faults can replace each other. */
const shrinkingShare = 0.85;
/** To stop the last cluster. */
const maxClosingMs = 6000;
/** A frequent finding is measured by the first replay and three rounds of these. */
const maxMeasuringJobs = 3;

export async function keepRun(given: string, args: Args, signal: AbortSignal): Promise<Kept> {
  const store = resolve(requiredText(args, 'store'));
  const limitMs = shrinkTimeOf(args);
  const endMs = monotonicMs() + limitMs - Math.min(maxClosingMs, limitMs / 20);
  requireFreeName(text(args, 'name'));
  requireWritable(store);
  const threads = threadsOf(args);
  const suspect = await keepSuspect(directoryOf(given, store), args);
  if (suspect !== undefined) return suspect;
  const original = await failedRunIn(directoryOf(given, store), args);
  const { record, verdict } = original.records;
  const accepted = readAcceptance(text(args, 'accept-file')).accepted.filter(({ system }) => system === record.system);
  const sought: ReturnType<typeof soughtIn> =
    verdict.suspect === undefined
      ? soughtIn(defined(verdict.diagnosis, 'the run has a violation'), accepted, text(args, 'kind'))
      : { failure: verdict.suspect, kind: verdict.suspect.kind };
  portable(original.schedule);
  const { at, environment } = original.schedule.request;

  using progress = new ShrinkProgress(limitMs);
  const earlier = (await readRecipe(original.directory)) ?? (await readReproduction(original.directory))?.cause;
  const isShrunk = earlier?.kind === sought.kind;
  let shrunk = isShrunk || at !== undefined ? original : undefined;
  if (shrunk === undefined) {
    const request = { ...original, store, times: shrinkDefaults.times, enoughFailures, progress };
    const { brief, summary } = await shrinkRun(request, shrinkingShare * limitMs, signal, args);
    for (const line of summary) progress.log(oneLine(line));
    const result = brief.dir === undefined ? undefined : await failedRunIn(brief.dir, { store });
    // A simulation can shrink to another violation of its checker, such as an outage instead of a stale read.
    if (result !== undefined && recurs(result.records.verdict, sought)) shrunk = result;
    // The stored schedule of a simulation is known to have failed, even if the bug has been fixed since.
    else if (hasVirtualTime(environment)) shrunk = original;
    if (result !== undefined && shrunk !== result)
      progress.log(`the shrunk run does not show '${sought.kind}', so the whole run is kept`);
  }
  if (signal.aborted) return { lines: ['interrupted; nothing was kept'] };
  if (shrunk === undefined) return keepWithoutReplay(original, sought.failure, args);

  const jobs = hasVirtualTime(environment) ? Math.min(threads, maxMeasuringJobs) : 1;
  await using replayer = new LocalReplayer(store, jobs);
  const limited = timeLimit(endMs - monotonicMs(), signal).signal;
  const test = await measureTest(shrunk, { replayer, sought, signal: limited, isFresh: !isShrunk, jobs, progress });
  if (signal.aborted) return { lines: ['interrupted; nothing was kept'] };
  const example = (test?.example ?? shrunk).records.verdict;
  const failure = defined(recurrenceIn(example, sought), 'the shrunk run shows the violation');
  if (test === undefined) return keepWithoutReplay(original, failure, args);
  if (test.isTooRare && args.accept === undefined) return { lines: [test.sentence, tooRareAdvice] };

  const isSought = (other: Symptom): boolean =>
    isSuspectKind(other.kind) === isSuspectKind(sought.kind) && !sought.ignores?.({ headline: '', ...other });
  const shown = {
    shrunk: [...failuresOf(example), ...failedRecoveryAfter(failure, verdict)].filter(isSought),
    replays: test.seen.filter(isSought),
  };
  const { version, ...content } = test.content;
  const { needs, replay, recipe } = content;
  const identity = identityOf(failure, shown, requiredFaults(content));
  const doubts = doubtsField(identity.kinds, [verdict, example]);
  const head = { version, system: record.system, ...identity, ...doubts };
  const open =
    test.unsettled.length === 0 ? [] : [`Its test injects ${formatList(test.unsettled)}, which it may not need.`];
  const path = await write({ ...head, ...content }, commentOn(failure, open), args);
  const seen = [...shown.shrunk, ...shown.replays];
  const leftOut = [...new Set(seen.map(({ kind }) => kind))].filter((kind) => !identity.kinds.includes(kind));
  const need = needs.length > 0 ? `, and needs ${formatList(needs)}` : open.length > 0 ? '' : ', and needs no fault';
  return {
    path,
    lines: [
      `${failure.headline}.`,
      `It shows as ${formatList(identity.kinds)}${need}.`,
      ...open,
      test.sentence,
      ...leftOut.map(
        (kind) =>
          `Its replays also show '${kind}', which may be another bug. Keep that with --kind, or add it with --same-as.`,
      ),
      ...((replay ?? recipe)?.requiredOptions ?? []).map(
        (name) => `The option ${name} is a secret or an outside path, so pass it with --option.`,
      ),
    ],
  };
}

/** Records that a run shows a kept finding in other ways. Its faults still have to match. @throws UsageError */
export async function extendKept(name: string, given: string, args: Args): Promise<Kept> {
  const finding = readKept(defined(keptFiles([name])[0], 'a name that exists has a file'));
  const { records } = await failedRunIn(directoryOf(given, resolve(requiredText(args, 'store'))), args);
  const { record, verdict } = records;
  if (record.system !== finding.system)
    throw new UsageError(
      `--same-as: ${finding.name} is a finding of ${finding.system}, but the run tested ${record.system}`,
    );
  const { diagnosis } = verdict;
  if (diagnosis === undefined)
    throw new UsageError('--same-as: expected a run with a violation; accept a suspect with --accept REASON');
  const kind = text(args, 'kind');
  const others = readAcceptance(text(args, 'accept-file')).accepted.filter(({ system }) => system === record.system);
  const failures =
    kind === undefined ? unexplainedBy([finding, ...others], diagnosis) : [soughtIn(diagnosis, [], kind).failure];
  const identity = extended(finding, failures);
  const known = finding.doubts ?? [];
  const doubts = doubtsCausedBy(identity.kinds, [verdict]).filter((one) => !known.includes(one));
  const added = [
    ...identity.kinds.slice(finding.kinds.length),
    ...(identity.messages ?? []).slice(finding.messages?.length ?? 0),
    ...doubts,
  ];
  if (added.length === 0)
    return {
      lines: ['The kinds and messages of this run are known. If it differs in its faults, keep it on its own.'],
    };
  await writeIdentity(finding.path, { ...identity, ...(doubts.length > 0 && { doubts: [...known, ...doubts] }) });
  return { path: finding.path, lines: [`${finding.name} now also shows as:`, ...added.map((one) => `- ${one}`)] };
}

/** The replays of a crash end at the crash, so only the original run shows whether the system then recovers. */
const failedRecoveryAfter = ({ kind }: Symptom, original: VerdictRecord): Symptom[] =>
  kind === 'node crashed' ? failuresOf(original).filter((other) => other.kind === 'no recovery') : [];

function doubtsField(kinds: readonly string[], verdicts: readonly VerdictRecord[]): Pick<KeptContent, 'doubts'> {
  const doubts = doubtsCausedBy(kinds, verdicts);
  return doubts.length === 0 ? {} : { doubts };
}

const tooRareAdvice = 'Raise --shrink-time, or keep another run that shows it.';

/** A message identifies a finding even if no replay shows it. */
async function keepWithoutReplay({ records }: FailedRun, failure: OtherFailure, args: Args): Promise<Kept> {
  const problem = 'It did not recur often enough within the time, so it cannot be a test.';
  if (failure.messages === undefined) return { lines: [problem, tooRareAdvice] };
  if (args.accept === undefined)
    return { lines: [problem, tooRareAdvice, 'With --accept REASON, it is accepted by its message.'] };
  const identity = identityOf(failure, { shrunk: failedRecoveryAfter(failure, records.verdict), replays: [] }, []);
  const doubts = doubtsField(identity.kinds, [records.verdict]);
  const content: KeptContent = { version: 3, system: records.record.system, ...identity, ...doubts, needs: [] };
  const path = await write(content, commentOn(failure), args);
  return { path, lines: [problem, 'It is accepted by its message.'] };
}

/** Undefined unless a suspect is all that is left to keep of the run, or `--kind` names one. */
async function keepSuspect(directory: string, args: Args): Promise<Kept | undefined> {
  const records = await readRunRecords(directory);
  if (records === undefined) return undefined;
  const { record, verdict } = records;
  const kind = text(args, 'kind');
  const accepted = readAcceptance(text(args, 'accept-file')).accepted.filter(({ system }) => system === record.system);
  if (kind === undefined && unexplainedBy(accepted, verdict.diagnosis).length > 0) return undefined;
  const actions = (await readActions(directory))?.actions ?? [];
  const open =
    verdict.diagnosis === undefined || kind !== undefined
      ? verdict.doubts
      : doubtsAfterAccepting(verdict, accepted, faultsIn({ actions })).doubts;
  const suspects = open.filter((one) => isSuspect(one) && (kind === undefined || one.kind === kind));
  const [first] = suspects;
  if (first === undefined) return undefined;
  // A suspect that lasts can be a test. Accepting it need not wait for that.
  const isTestWanted = args.accept === undefined || (await readReproduction(directory)) !== undefined;
  if (first.kind === verdict.suspect?.kind && isTestWanted) return undefined;
  const problem =
    first.kind === verdict.suspect?.kind
      ? `The run is suspect (${first.kind}). To make it a test too, keep it without --accept.`
      : `The run is suspect (${first.kind}), but has no proof, so it cannot be a test.`;
  if (args.accept === undefined) return { lines: [problem, 'With --accept REASON, it is accepted by its message.'] };
  // Among several faults, none is known to be the cause.
  const faults = [...new Set(actions.map(basicFaultOf))];
  const needs = faults.length === 1 ? faults : [];
  const identity = extended(
    { kinds: [first.kind] },
    suspects.map((one) => ({ kind: one.kind, messages: [one.what] })),
  );
  const comment = [first.what, ...(first.story ?? []).map((line) => `  ${line}`)];
  const doubts = doubtsField(identity.kinds, [verdict]);
  const path = await write({ version: 3, system: record.system, ...identity, ...doubts, needs }, comment, args);
  const scope = needs.length === 0 ? 'in any run' : `in runs with ${formatList(needs)}`;
  return { path, lines: [problem, `It is accepted by its message, ${scope}: ${first.what}`] };
}

function directoryOf(given: string, store: string): string {
  const stored = findStored(given, store);
  if (stored === undefined) {
    const kept = keptFiles().map(nameOfKept);
    const others = kept.length === 0 ? '' : `, and the kept findings are ${formatList(kept)}`;
    throw new UsageError(`'${given}' is not a run; faultline runs lists the stored runs${others}`);
  }
  if (stored.kind === 'races')
    throw new UsageError(
      `'${given}' has races: faultline race --accept-all accepts those, and 'races' lists them as tests`,
    );
  // The links called `latest` move with each replay.
  return realpathSync(stored.directory);
}

async function failedRunIn(directory: string, args: Args): Promise<FailedRun> {
  const records = await readRunRecords(directory);
  if (records === undefined || failuresOf(records.verdict).length === 0)
    throw new UsageError(
      `${relative('', directory)} has no violation; faultline runs --verdict violation lists those that do`,
    );
  return { directory, records, schedule: await resolveSchedule(directory, args) };
}

const pathOf = (name: string): string => join(keptDirectory, `${name}.yaml`);

function requireFreeName(name: string | undefined): void {
  if (name === undefined) return;
  if (!/^[a-z\d][\w.-]{0,99}$/i.test(name))
    throw new UsageError(`--name: expected letters, digits, dots and dashes, as in lost-write, found '${name}'`);
  if (existsSync(pathOf(name)))
    throw new UsageError(`--name: ${pathOf(name)} exists; delete it, or choose another name`);
}

const commentOn = ({ headline, story = [] }: OtherFailure, notes: readonly string[] = []): string[] => [
  headline,
  ...formatStory(story).map((line) => `  ${line}`),
  ...notes,
  'To test it: npx faultline test',
];

async function write(content: KeptContent, comment: readonly string[], args: Args): Promise<string> {
  const words = [content.kinds[0], ...requiredFaults(content)]
    .join(' ')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? ['finding'];
  const base = text(args, 'name') ?? words.join('-').slice(0, 80);
  let path = pathOf(base);
  for (let number = 2; existsSync(path); number++) path = pathOf(`${base}-${number}`);
  mkdirSync(keptDirectory, { recursive: true });
  await writeFileAtomic(path, serialiseKept(content, comment.map(withoutDirectories)));
  return path;
}
