import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { systemFileOf } from '../config/systems.ts';
import { extensions } from '../extensions/index.ts';
import { plan } from '../run/plan.ts';
import { requireKnownOperations } from '../run/planning/known-operations.ts';
import { inStore } from '../store/latest.ts';
import { readRunRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { endingWithRun } from '../store/schedule/early-stop.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { withSpeed } from '../store/schedule/with-speed.ts';
import { readSchedule } from '../store/schedule-file.ts';
import { readViolationRecord } from '../store/violation-record.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { type Args, number, requiredText, text, warn } from './command.ts';
import { replayRequest } from './replay-settings.ts';
import { withSystem } from './run-options.ts';

export const exactReplayer = extensions.find((extension) => extension.exactReplayer)?.exactReplayer;

/**
 * Resolves an argument to a schedule: a schedule file, a run directory that contains one, or a seed, which is simulated
 * to record its schedule.
 *
 * @throws UsageError
 */
export async function resolveSchedule(given: string, args: Args): Promise<Schedule> {
  const speed = number(args, 'speed');
  const schedule = await recordedSchedule(given, { ...args, speed: undefined });
  if (speed === undefined) return schedule;
  plan({ ...schedule.request, speed });
  return withSpeed(schedule, speed);
}

async function recordedSchedule(given: string, args: Args): Promise<Schedule> {
  if (/^\d+$/.test(given) && !existsSync(given) && exactReplayer !== undefined) {
    const seeded = await (await exactReplayer.load()).scheduleOfSeed(Number(given), withSystem(args));
    const { environment } = seeded.request;
    return { ...seeded, request: { ...seeded.request, environment: text(args, 'environment') ?? environment } };
  }
  const path = [resolve(given), inStore(requiredText(args, 'store'), given)].find((path) => existsSync(path));
  if (path === undefined) throw new UsageError(`'${given}' is not a run, a schedule or a seed`);
  const file = statSync(path).isDirectory() ? join(path, files.schedule) : path;
  if (!existsSync(file)) throw new UsageError(`the run at '${given}' cannot be replayed: it has no ${files.schedule}`);
  const stored = await withExportedSystem(readSchedule(file), dirname(file));
  const schedule = { ...stored, request: replayRequest(stored.request, given, args) };
  requireKnownOperations(schedule, file);
  // An exact replay must keep its history.
  if (schedule.request.environment === exactReplayer?.environment) return schedule;
  const withLeaders = { ...schedule, actions: await actionsWithLeaders(stored, given) };
  const run = basename(file) === files.schedule ? await readRunRecord(dirname(file)) : undefined;
  return run?.ok ? endingWithRun(withLeaders, run.record) : withLeaders;
}

/** An exported run has a copy of its system file, for a machine that lacks the original. */
async function withExportedSystem(schedule: Schedule, directory: string): Promise<Schedule> {
  const { request } = schedule;
  const folder = join(directory, files.system);
  if (!existsSync(folder) || systemFileOf(request.system) !== undefined) return schedule;
  const read = await readViolationRecord(directory);
  const [name] = Object.keys((read.ok && read.record.definitions) || {});
  if (name === undefined) return schedule;
  const system = relative('', join(folder, basename(name)));
  warn(`'${request.system}' is not here, so the commands of ${system} run; issue.md lists what they need`);
  return { ...schedule, request: { ...request, system } };
}

/** The replay does not depend on a simulation, which may need programs that this host lacks. */
async function actionsWithLeaders(schedule: Schedule, name: string): Promise<Schedule['actions']> {
  if (schedule.request.environment !== exactReplayer?.environment) return schedule.actions;
  try {
    return (await (await exactReplayer.load()).withObservedLeaders(schedule)).actions;
  } catch (error) {
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    warn(`only the first leader of '${name}' is known, because it cannot be simulated: ${error.message}`);
    return schedule.actions;
  }
}
