/** The control experiment for each instrument. None of them drops the guard or the private view of the files. */
import type { UsedNetwork } from '../../cluster/network-choice.ts';
import { needsGuard } from '../../config/guarded-systems.ts';
import { whyNotDirect } from '../../config/networks.ts';
import type { Network } from '../../config/request.ts';
import type { TracedCalls } from '../../config/traced-calls.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { guardObstacle } from '../../environments/local/guard/node-guard.ts';
import { withSpeed } from '../../schedule/with-speed.ts';
import { failuresIn } from '../../store/diagnosis.ts';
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
}

/** Undefined if the run has no finding that this instrument could have caused. */
export async function experimentOn(instrument: Instrument, run: InstrumentedRun): Promise<Experiment | undefined> {
  const { plan, verdict } = run;
  // A planted bug and a documented limit explain a finding well enough, and a search for crash points repeats its own.
  const isExplained = plan.bugs.length > 0 || verdict.diagnosis?.expected !== undefined || plan.crash !== undefined;
  if (!looksWrong(run) || isExplained) return undefined;
  return await { network: onNetwork, tracer: onTracer, speed: onSpeed }[instrument](run);
}

const onNetwork = async (run: InstrumentedRun): Promise<Experiment | undefined> =>
  run.network?.name === 'proxies' ? onProxies(run) : await onNamespaces(run);

/** Some programs need one shared network, as for a lock on a port. */
async function onNamespaces(run: InstrumentedRun): Promise<Experiment | undefined> {
  const { system } = run.plan;
  if (!run.network?.mayNeedSharing) return undefined;
  // Without the tracer, only the namespaces keep the nodes from the machine's servers.
  if (needsGuard(system) && (await guardObstacle()) !== undefined) return undefined;
  // The delay of proxies could hide a race, so one round does without them.
  const sharedIn = (round: number): Network => (round === 2 && !whyNotDirect(system) ? 'direct' : 'proxies');
  return {
    ...withoutFaults('the namespaces', run),
    runsOf: (round) => ({
      with: { request: shortRequest(run, round, 'namespaces') },
      without: { request: shortRequest(run, round, sharedIn(round)) },
    }),
    blame: `the system needs one shared network, so use ${setting('network', 'proxies')}: without faults, ${rounds} short runs failed in namespaces and ${rounds} passed on the machine's network`,
  };
}

function onProxies(run: InstrumentedRun): Experiment | undefined {
  const { system, nodes } = run.plan;
  if (nodes.length < 2 || whyNotDirect(system) !== undefined) return undefined;
  return {
    ...withoutFaults('the proxies', run),
    runsOf: (round) => ({
      with: { request: shortRequest(run, round, 'proxies') },
      without: { request: shortRequest(run, round, 'direct') },
    }),
    blame: `the system does not work behind proxies, so use ${setting('network', 'direct')}: without faults, ${rounds} short runs failed with proxies and ${rounds} passed without`,
  };
}

/** Faults on clocks and disks need the tracer, so a finding that may need its faults has no control. */
function onTracer(run: InstrumentedRun): Experiment | undefined {
  const { plan, tracedCalls, network } = run;
  const isTraced =
    environmentNamed(plan.environment).nodes === 'processes' && (tracedCalls.clock || tracedCalls.storage);
  if (!isTraced || followsFault(run)) return undefined;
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

/**
 * A node may measure a lease on a clock that stays real, while its elections are fast. That shows only under faults, so
 * these runs are replays.
 */
function onSpeed({ plan, record, verdict: { diagnosis }, schedule }: InstrumentedRun): Experiment | undefined {
  const { speed } = record;
  if (speed === undefined || diagnosis === undefined || schedule === undefined) return undefined;
  const normal = partAtNormalSpeed({ plan, record, schedule, diagnosis }, leadMs);
  const fast = withSpeed(normal, speed);
  return {
    announcement: 'replaying the violation, in case fast clocks caused it',
    runsOf: () => ({
      with: { request: fast.request, schedule: fast },
      without: { request: normal.request, schedule: normal },
    }),
    first: 'with',
    showsFinding: ({ verdict }) => failuresIn(verdict.diagnosis).some(({ kind }) => kind === diagnosis.kind),
    blame: `the system does not work on fast clocks, so use ${setting('speed', '1')}: ${rounds} replays failed at speed ${speed} and ${rounds} passed at normal speed`,
  };
}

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
