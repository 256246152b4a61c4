/** Checks whether faultline's own proxies or tracer could have caused a violation. */

import { join } from 'node:path';
import { disruptsClients } from '../../config/fault-settings.ts';
import { whyNotDirect } from '../../config/networks.ts';
import { tracedCallsFor } from '../../config/traced-calls.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { plan, type RunPlan } from '../../run/plan.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { between, limitMs } from '../../schedule/times.ts';
import { withSpeed } from '../../schedule/with-speed.ts';
import { failuresIn } from '../../store/diagnosis.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { nsPerMs } from '../../support/time.ts';
import type { Replayer } from './attempts.ts';
import { isEvidenceOfAbsence } from './judge-replays.ts';
import { RunParts } from './parts.ts';

/** Without the proxies, the timing differs, so the replay goes on after the moment of the violation. */
const slackMs = 3000;
/** At normal speed, a run on fast clocks could take an hour. */
const maxReplayMs = 120_000;

/**
 * Replays a stored violation once without faults, proxies and tracer, and resolves to a line for its story. Undefined if
 * the system cannot run so, if the run had no such instrument, or if the violation may need its faults.
 *
 * @throws UsageError if the run has no valid schedule
 */
export async function replayWithoutInstruments(
  directory: string,
  replayer: Replayer,
  signal: AbortSignal,
  notify?: (line: string) => void,
): Promise<string | undefined> {
  const [run, verdict] = await Promise.all([readRunRecord(directory), readVerdictRecord(directory)]);
  const diagnosis = verdict.ok ? verdict.record.diagnosis : undefined;
  const loadNs = run.ok ? run.record.phases.find(({ name }) => name === 'load')?.startNs : undefined;
  if (diagnosis === undefined || loadNs === undefined) return undefined;
  const recorded = readSchedule(join(directory, files.schedule));
  if (!hadRemovableInstruments(plan(recorded.request))) return undefined;

  const seenMs = ((diagnosis.story.at(-1)?.atNs ?? Infinity) - loadNs) / nsPerMs;
  const needsNoFault = recorded.actions.every(({ atMs }) => atMs > seenMs);
  const schedule = bare(recorded, Math.max(0, seenMs) + slackMs);
  if (limitMs(schedule) > maxReplayMs)
    return needsNoFault
      ? 'It was not replayed without proxies and tracer, which would take over two minutes.'
      : undefined;
  const seconds = Math.ceil(limitMs(schedule) / 1000);
  notify?.(`replaying ${seconds} s of load without faults, proxies and tracer, in case they caused a violation`);
  const attempt = await replayer.replay(schedule, signal);
  if (attempt.outcome === 'interrupted') return undefined;
  if (attempt.outcome === 'error')
    return needsNoFault ? `A replay without proxies and tracer failed: ${attempt.why}` : undefined;
  await replayer.discard(attempt.run);
  const shown = attempt.run.verdict;
  if (failuresIn(shown.diagnosis).some(({ kind }) => kind === diagnosis.kind))
    return 'It showed again without faults, proxies and tracer.';
  if (!needsNoFault) return undefined;
  return isEvidenceOfAbsence(shown)
    ? 'It needs no fault, but did not show in one replay without proxies and tracer.'
    : `A replay without proxies and tracer did not decide: ${shown.why}`;
}

function hadRemovableInstruments({ system, environment, nemesis, nodes, request }: RunPlan): boolean {
  if (environmentNamed(environment).nodes !== 'processes' || request.network === 'direct') return false;
  const { clock, storage } = tracedCallsFor(nemesis, system, nodes);
  const hadTracer = clock || storage || system.speed !== undefined;
  return whyNotDirect(system) === undefined && (nodes.length > 1 || hadTracer || disruptsClients(nemesis));
}

function bare(recorded: Schedule, untilMs: number): Schedule {
  const { elections: _, request, ...load } = withSpeed(between(new RunParts(recorded).whole, 0, untilMs), 1);
  const { hasDrawnFaults: __, ...rest } = request;
  // Without `upgrade`, an option has only its first value.
  const { options: ofSystem, workloadOptions } = plan(request);
  const options = { ...ofSystem, ...workloadOptions };
  return { ...load, actions: [], request: { ...rest, options, nemesis: 'none', network: 'direct' } };
}
