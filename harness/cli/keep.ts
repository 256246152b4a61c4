/** `faultline keep`: shrinks a violation, and writes it as a file for the user's repository. */
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import type { Argv } from 'yargs';
import { readAcceptance, soughtIn } from '../campaign/kept/accepted.ts';
import { identityOf, measureFurther, needsOf } from '../campaign/kept/keep.ts';
import {
  type KeptContent,
  keptDirectory,
  keptFiles,
  nameOfKept,
  readKept,
  serialiseKept,
} from '../campaign/kept/kept-file.ts';
import { portable } from '../campaign/kept/project-paths.ts';
import { maxReplays, replaysNeeded } from '../campaign/kept/replay-count.ts';
import { baselineOf, type RunRecords, readRunRecords } from '../campaign/replay/baseline.ts';
import { LocalReplayer } from '../campaign/replay/local-replayer.ts';
import { kindsIn, recurrenceIn, withoutDirectories } from '../campaign/replay/same-violation.ts';
import { formatList } from '../diagnosis/grammar.ts';
import { formatStory } from '../diagnosis/story.ts';
import { isSimulated } from '../environments/simulated/is-simulated.ts';
import { wrapText } from '../report/wrap.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { appendAccepted, defaultAcceptedFile, readAccepted } from '../store/accepted-file.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import type { OtherFailure } from '../store/diagnosis.ts';
import { readReproduction } from '../store/reproduction.ts';
import { findStored } from '../store/stored-directory.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { counted, shellCommand } from '../support/format.ts';
import { requireWritable } from '../support/host.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { oneLine, printable } from '../support/terminal.ts';
import { type Args, type Command, flag, logToStderr, requiredText, text } from './command.ts';
import { acceptFileOption, kindOption, settingOptions } from './kept-options.ts';
import { shrinkDefaults, shrinkRun, shrinkTimeOf } from './replay-shrink.ts';
import { resolveSchedule } from './resolve-schedule.ts';
import { storeOption } from './store-option.ts';

export const keep: Command = {
  simulates: true,
  options: (argv: Argv) =>
    storeOption(argv)
      .positional('run', { type: 'string', describe: 'a run with a violation; with --accept, also a kept finding' })
      .options({
        name: {
          type: 'string',
          defaultDescription: 'its kind and faults',
          describe: 'name of the finding and its file',
        },
        accept: { type: 'string', describe: 'mark the finding as known, for this reason; it then fails no command' },
        'accept-file': acceptFileOption,
        kind: kindOption,
        'shrink-time': {
          type: 'string',
          defaultDescription: shrinkDefaults.time,
          describe: 'time limit for shrinking',
        },
        system: { type: 'string', describe: 'your copy of the system file, for a run from another checkout' },
        option: settingOptions.option,
        json: { type: 'boolean', describe: 'print the result as a JSON object' },
      }),
  async run(args) {
    const given = requiredText(args, 'run');
    const reason = text(args, 'accept')?.trim();
    if (reason === '') throw new UsageError("--accept: expected a reason, as in --accept 'see ticket 412'");
    const acceptFile = text(args, 'accept-file') ?? defaultAcceptedFile;
    const entries = reason === undefined ? [] : readAccepted(acceptFile, true).kept;
    const earlier = keptFiles().find((path) => given === nameOfKept(path) || resolve(given) === resolve(path));
    if (earlier !== undefined && reason === undefined)
      throw new UsageError(`${earlier} is already kept; add --accept REASON to mark it as known`);
    const interrupt = onInterrupt();
    const { path, lines } =
      earlier === undefined
        ? await keepRun(given, args, interrupt.signal).finally(interrupt.done)
        : { path: readKept(earlier).path, lines: [] };
    interrupt.done();
    if (path === undefined) {
      logToStderr(`faultline: ${lines.join(' ')}`);
      return exitCodes.undecided;
    }
    const name = nameOfKept(path);
    const isListed = entries.some(({ kept }) => kept === name);
    if (reason !== undefined && !isListed) await appendAccepted(acceptFile, [{ kept: name, reason }]);
    const accept = shellCommand(['npx', 'faultline', 'keep', name, '--accept', 'REASON']);
    const output = [
      ...lines.flatMap((line) => wrapText(oneLine(line), 80)),
      ...(lines.length > 0 ? [''] : []),
      `kept      ${path}`,
      reason === undefined ? `if known  ${accept}` : `accepted  ${isListed ? 'already ' : ''}in ${acceptFile}`,
      'test      npx faultline test',
    ];
    const json = { name, file: path, accepted: reason !== undefined, notes: lines };
    process.stdout.write(`${printable(flag(args, 'json') ? JSON.stringify(json) : output.join('\n'))}\n`);
    return exitCodes.pass;
  },
};

interface Kept {
  /** Absent if the finding cannot be kept. */
  readonly path?: string;
  /** Sentences for the user. */
  readonly lines: readonly string[];
}

interface FailedRun {
  readonly directory: string;
  readonly records: RunRecords;
  readonly schedule: Schedule;
}

async function keepRun(given: string, args: Args, signal: AbortSignal): Promise<Kept> {
  const store = resolve(requiredText(args, 'store'));
  const limitMs = shrinkTimeOf(args);
  requireFreeName(text(args, 'name'));
  requireWritable(store);
  const original = await failedRunIn(directoryOf(given, store), args);
  const { record, verdict } = original.records;
  const accepted = readAcceptance(text(args, 'accept-file')).accepted.filter(({ system }) => system === record.system);
  const sought = soughtIn(defined(verdict.diagnosis, 'the run has a violation'), accepted, text(args, 'kind'));
  portable(original.schedule);
  const { at, environment } = original.schedule.request;

  const isShrunk = (await readReproduction(original.directory))?.cause?.kind === sought.kind;
  let shrunk = isShrunk || at !== undefined ? original : undefined;
  if (shrunk === undefined) {
    const request = { ...original, store, times: shrinkDefaults.times };
    const { dir, results } = (await shrinkRun(request, limitMs, signal, args)).brief;
    for (const line of results) logToStderr(oneLine(line));
    if (dir !== undefined) shrunk = await failedRunIn(dir, { store });
    // The stored schedule of a simulation is known to have failed, even if the bug has been fixed since.
    else if (isSimulated(environment)) shrunk = original;
  }
  if (signal.aborted) return { lines: ['interrupted; nothing was kept'] };
  if (shrunk === undefined) return keepWithoutReplay(record.system, sought.failure, args);

  const stored = await readReproduction(shrunk.directory);
  const isExact = isSimulated(environment) || at !== undefined;
  const known = stored ?? { failed: Number(isExact), replays: Number(isExact) };
  let measured = { rate: { failed: known.failed, replays: known.replays }, kinds: stored?.cause?.kinds ?? [] };
  // After an earlier shrink, the bug may have been fixed already.
  if (!isShrunk) {
    await using replayer = new LocalReplayer(store, 1);
    const limited = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(limitMs))]);
    const further = await measureFurther(shrunk.schedule, sought, measured.rate, { replayer, signal: limited });
    measured = { rate: further.rate, kinds: [...measured.kinds, ...further.kinds] };
  }
  if (signal.aborted) return { lines: ['interrupted; nothing was kept'] };
  const { rate } = measured;
  const failure = defined(recurrenceIn(shrunk.records.verdict.diagnosis, sought), 'the shrunk run shows the violation');
  if (rate.failed === 0) return keepWithoutReplay(record.system, failure, args);
  const needed = replaysNeeded({ rate, schedule: shrunk.schedule });
  const frequency = `It failed in ${rate.failed} of ${counted(rate.replays, 'replay')}`;
  if (needed === undefined && args.accept === undefined)
    return { lines: [`${frequency}, so a test would take more than ${maxReplays}.`, tooRareAdvice] };

  const seen = [sought.kind, ...kindsIn(shrunk.records.verdict), ...measured.kinds];
  const others = seen.filter((kind) => !sought.ignores?.({ kind, headline: '' }));
  const identity = identityOf(failure, others);
  const needs = at === undefined ? needsOf(shrunk.schedule, stored?.cause) : [shrunk.schedule.request.nemesis];
  const { schedule, requiredOptions } = portable(
    at === undefined ? shrunk.schedule : { ...shrunk.schedule, actions: [], operations: [] },
  );
  const replay = {
    rate,
    ...(requiredOptions.length > 0 && { requiredOptions }),
    checked: baselineOf(shrunk.records),
    schedule,
  };
  const path = await write({ version: 1, system: record.system, ...identity, needs, replay }, failure, args);
  const leftOut = [...new Set(others)].filter((kind) => !identity.kinds.includes(kind));
  return {
    path,
    lines: [
      `${failure.headline}.`,
      `It shows as ${formatList(identity.kinds)}, and needs ${needs.length === 0 ? 'no fault' : formatList(needs)}.`,
      `${frequency}, so ${needed === undefined ? 'it is too rare for a test' : `a test replays it up to ${counted(needed, 'time')}`}.`,
      ...leftOut.map((kind) => `Its replays also show '${kind}', which may be another bug; keep that with --kind.`),
      ...requiredOptions.map((name) => `The option ${name} is a secret or an outside path, so pass it with --option.`),
    ],
  };
}

const tooRareAdvice = 'Raise --shrink-time, or keep another run that shows it.';

/** A message identifies a finding even if no replay shows it. */
async function keepWithoutReplay(system: string, failure: OtherFailure, args: Args): Promise<Kept> {
  const problem = 'No replay showed the violation, so it cannot be a test.';
  if (failure.messages === undefined) return { lines: [problem, tooRareAdvice] };
  if (args.accept === undefined) return { lines: [problem, 'With --accept REASON, it is accepted by its message.'] };
  const path = await write({ version: 1, system, ...identityOf(failure, []), needs: [] }, failure, args);
  return { path, lines: [problem, 'It is accepted by its message.'] };
}

function directoryOf(given: string, store: string): string {
  const stored = findStored(given, store);
  if (stored === undefined) throw new UsageError(`'${given}' is not a run; faultline runs lists the stored runs`);
  if (stored.kind === 'races')
    throw new UsageError(
      `'${given}' has races: faultline race --accept-all accepts those, and 'races' lists them as tests`,
    );
  // The links called `latest` move with each replay.
  return realpathSync(stored.directory);
}

async function failedRunIn(directory: string, args: Args): Promise<FailedRun> {
  const records = await readRunRecords(directory);
  if (records?.verdict.diagnosis === undefined)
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

async function write(content: KeptContent, { headline, story = [] }: OtherFailure, args: Args): Promise<string> {
  const words = [content.kinds[0], ...content.needs]
    .join(' ')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? ['finding'];
  const base = text(args, 'name') ?? words.join('-').slice(0, 80);
  let path = pathOf(base);
  for (let number = 2; existsSync(path); number++) path = pathOf(`${base}-${number}`);
  const comment = [headline, ...formatStory(story).map((line) => `  ${line}`), 'To test it: npx faultline test'];
  mkdirSync(keptDirectory, { recursive: true });
  await writeFileAtomic(path, serialiseKept(content, comment.map(withoutDirectories)));
  return path;
}
