/** The control experiment for each instrument. None of them drops the guard or the private view of the files. */
import { clockKind } from '../../../nemesis/faults/clock.ts';
import { needsGuard } from '../../config/guarded-systems.ts';
import { whyNotDirect } from '../../config/networks.ts';
import type { Network } from '../../config/request.ts';
import type { TracedCalls } from '../../config/traced-calls.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { UsedNetwork } from '../../environments/cluster/network-choice.ts';
import { guardObstacle } from '../../environments/local/guard/guard-obstacle.ts';
import { type Diagnosis, failuresIn } from '../../store/diagnosis.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { withSpeed } from '../../store/schedule/with-speed.ts';
import { setting } from '../../support/settings.ts';
import type { RunPlan, RunRequest } from '../plan.ts';
import { type ControlOutcome, type Experiment, looksWrong, rounds } from './experiment.ts';
import { partAtNormalSpeed, seenAtMs } from './normal-speed.ts';

export type Instrument = 'network' | 'tracer' | 'speed';

/** In the order of their experiments, the cheapest first. A network that the user has named is part of the test. */
export const doubtedInstruments = ({ request }: RunPlan): Instrument[] =>
  request.network === undefined ? ['network', 'tracer', 'speed'] : ['tracer', 'speed'];

/** A finished run, with the instruments that it had. */
export interface InstrumentedRun extends ControlOutcome {
  readonly plan: RunPlan;
  readonly network: UsedNetwork | undefined;
  readonly tracedCalls: TracedCalls;
  readonly observations: Pick<Observations, 'incidents'>;
}

/** Undefined if the run has no finding that this instrument could have caused. */
export async function experimentOn(instrument: Instrument, run: InstrumentedRun): Promise<Experiment | undefined> {
  const { plan, verdict } = run;
  // A planted bug and a documented limit explain a finding well enough.
  const isExplained = plan.bugs.length > 0 || verdict.diagnosis?.expected !== undefined;
  if (!looksWrong(run) || isExplained) return undefined;
  return await { network: onNetwork, tracer: onTracer, speed: onSpeed }[instrument](run);
}

/** Some programs need one shared network, as for a lock on a port, and some do not work behind proxies. */
async function onNetwork(run: InstrumentedRun): Promise<Experiment | undefined> {
  const { system, nodes } = run.plan;
  const canBeDirect = whyNotDirect(system) === undefined;
  const compared = (used: Network, otherIn: (round: number) => Network, blame: string): Experiment => ({
    ...withoutFaults(`the ${used}`, run),
    runsOf: (round) => ({
      with: { request: shortRequest(run, round, used) },
      without: { request: shortRequest(run, round, otherIn(round)) },
    }),
    blame,
  });
  if (run.network?.name === 'proxies') {
    const blame = `the system does not work behind proxies, so use ${setting('network', 'direct')}: without faults, ${rounds} short runs failed with proxies and ${rounds} passed without`;
    return nodes.length > 1 && canBeDirect ? compared('proxies', () => 'direct', blame) : undefined;
  }
  if (!run.network?.mayNeedSharing) return undefined;
  // Without the tracer, only the namespaces keep the nodes from the machine's servers.
  if (needsGuard(system) && (await guardObstacle()) !== undefined) return undefined;
  const blame = `the system needs one shared network, so use ${setting('network', 'proxies')}: without faults, ${rounds} short runs failed in namespaces and ${rounds} passed on the machine's network`;
  // The delay of proxies could hide a race, so one round does without them.
  return compared('namespaces', (round) => (round === 2 && canBeDirect ? 'direct' : 'proxies'), blame);
}

/** Faults on clocks and disks need the tracer, so a finding that may need its faults has no control without it. */
function onTracer(run: InstrumentedRun): Experiment | undefined {
  const { plan, tracedCalls, network } = run;
  if (followsFault(run)) return onInaccuracy(run);
  const isTraced =
    environmentNamed(plan.environment).nodes === 'processes' && (tracedCalls.clock || tracedCalls.storage);
  if (!isTraced) return undefined;
  return {
    ...withoutFaults('the tracer', run),
    runsOf(round) {
      const request = shortRequest(run, round, network?.name);
      return { with: { request, tracedCalls }, without: { request } };
    },
    blame: `the tracer disturbs the system, so omit the faults on clocks and disks: without faults, ${rounds} short runs failed with the tracer and ${rounds} passed without`,
  };
}

/** Short, because a real bug that recurs pays for it once at normal speed. */
const leadMs = 20_000;

/** The tracer has seen a node react to a slow clock or a failed sync in a way that it cannot model. */
function onInaccuracy({
  plan,
  record,
  verdict: { diagnosis },
  schedule,
  observations,
}: InstrumentedRun): Experiment | undefined {
  const what = incidentIn(observations, 'inaccuracy')?.what;
  if (what === undefined || diagnosis === undefined || schedule === undefined) return undefined;
  const part = partAtNormalSpeed({ plan, record, schedule, diagnosis }, leadMs);
  const actions = part.actions.filter(({ kind }) => kind !== 'fail-disk' && !clockKind.actions.includes(kind));
  return {
    ...replays('the tracer', diagnosis, part, { ...part, actions }),
    blame: `${what}: ${rounds} replays failed with the faults on clocks and disks and ${rounds} passed without`,
  };
}

/** A node may measure a lease on a clock that stays real, while its elections are fast. That shows only under faults. */
function onSpeed({ plan, record, verdict: { diagnosis }, schedule }: InstrumentedRun): Experiment | undefined {
  const { speed } = record;
  if (speed === undefined || diagnosis === undefined || schedule === undefined) return undefined;
  const normal = partAtNormalSpeed({ plan, record, schedule, diagnosis }, leadMs);
  return {
    ...replays('fast clocks', diagnosis, withSpeed(normal, speed), normal),
    blame: `the system does not work on fast clocks, so use ${setting('speed', '1')}: ${rounds} replays failed at speed ${speed} and ${rounds} passed at normal speed`,
  };
}

const replays = (name: string, found: Diagnosis, given: Schedule, without: Schedule): Omit<Experiment, 'blame'> => ({
  announcement: `replaying the violation, in case ${name} caused it`,
  runsOf: () => ({
    with: { request: given.request, schedule: given },
    without: { request: without.request, schedule: without },
  }),
  first: 'with',
  showsFinding: ({ verdict }) => failuresIn(verdict.diagnosis).some(({ kind }) => kind === found.kind),
});

function followsFault({ record, verdict, schedule }: ControlOutcome): boolean {
  const seenMs = seenAtMs(record, verdict.diagnosis);
  return schedule?.actions.some(({ atMs }) => atMs <= seenMs) ?? true;
}

const withoutFaults = (name: string, run: ControlOutcome): Omit<Experiment, 'runsOf' | 'blame'> => ({
  announcement: `running briefly without faults, in case ${name} caused the finding`,
  first: followsFault(run) ? 'with' : 'without',
  showsFinding: looksWrong,
});

const lengthMs = { min: 3000, max: 8000 };
/** Operations must overlap to need a lock. */
const minRate = 200;
/** Without a bound, a run waits a minute for replicas that never agree. */
const assumedBound = '5s';

function shortRequest(run: InstrumentedRun, seed: number, network: Network | undefined): RunRequest {
  const { plan, verdict, schedule } = run;
  const { hasDrawnFaults: _, ...request } = plan.request;
  const hadFaults = schedule?.actions.length !== 0;
  const timeLimitMs = hadFaults ? lengthMs.min : Math.min(lengthMs.max, Math.max(lengthMs.min, plan.timeLimitMs));
  const needsBound = verdict.verdict !== 'violation' && !plan.system.health.progress?.isDeclared;
  return {
    ...request,
    ...(needsBound && { progressWithin: assumedBound }),
    ...(network && { network }),
    // Without `upgrade`, an option has only its first value.
    options: { ...plan.options, ...plan.workloadOptions },
    nemesis: 'none',
    rate: Math.max(minRate, plan.rate),
    timeLimit: `${timeLimitMs}ms`,
    seed,
  };
}
