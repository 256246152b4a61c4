/**
 * Finds out whether namespaces have caused a finding. Some programs need one shared network, as for a lock on a port, and
 * nothing that they do shows it reliably. So short runs without faults compare both networks.
 */
import { whyNotDirect } from '../config/networks.ts';
import type { Network } from '../config/request.ts';
import { isSuspect } from '../store/doubts.ts';
import { setting } from '../support/settings.ts';
import type { RunPlan, RunRequest } from './plan.ts';
import type { RunOutcome } from './run.ts';

export type ControlOutcome = Pick<RunOutcome, 'record' | 'verdict' | 'schedule' | 'infrastructureError'>;

/** Resolves to undefined if the run was impossible, or did not start. */
export type RunControl = (request: RunRequest) => Promise<ControlOutcome | undefined>;

const lengthMs = { min: 3000, max: 8000 };
/** Operations must overlap to need a lock. */
const minRate = 200;
/** Without a bound, a run waits a minute for replicas that never agree. */
const assumedBound = '5s';

/** A violation that is already unproven has its own cause, and its own confirmation. */
const looksWrong = ({ verdict, infrastructureError }: ControlOutcome): boolean =>
  infrastructureError === undefined &&
  (verdict.verdict === 'violation' ||
    verdict.doubts.some((one) => isSuspect(one) && !['unproven-violation', 'not-ready'].includes(one.kind)));

const successesOf = ({ record }: ControlOutcome): number =>
  Object.values(record.operations)
    .flatMap((kinds) => Object.values(kinds))
    .reduce((sum, { ok }) => sum + ok, 0);

/** A short run may lack coverage, but it must have served about as many operations as one that failed. */
function passes(control: ControlOutcome, minSuccesses: number): boolean {
  if (control.verdict.verdict !== 'undecided') return control.verdict.verdict === 'pass';
  return control.verdict.doubts.every((one) => one.class === 'thin') && successesOf(control) >= minSuccesses;
}

/** A planted bug and a documented limit explain a finding well enough. */
export const needsControl = ({ bugs }: RunPlan, outcome: ControlOutcome): boolean =>
  looksWrong(outcome) && bugs.length === 0 && outcome.verdict.diagnosis?.expected === undefined;

/**
 * Describes the cause if every run in namespaces fails and every other one passes. A bug that shows in a run with any
 * fixed probability does that at most once in 64 times. The run that most likely ends the comparison comes first.
 */
export async function blameOfNamespaces(
  plan: RunPlan,
  finding: ControlOutcome,
  run: RunControl,
): Promise<string | undefined> {
  const hadFaults = finding.schedule?.actions.length !== 0;
  const request = controlRequest(plan, finding, hadFaults);
  // The delay of proxies could hide a race, so one run does without them.
  const shared: Network[] = ['proxies', whyNotDirect(plan.system) === undefined ? 'direct' : 'proxies', 'proxies'];
  const networks = shared.flatMap((one): Network[] => (hadFaults ? ['namespaces', one] : [one, 'namespaces']));
  let minSuccesses = 1;
  for (const [at, network] of networks.entries()) {
    const control = await run({ ...request, network, seed: Math.floor(at / 2) + 1 });
    if (control === undefined) return undefined;
    if (!(network === 'namespaces' ? looksWrong(control) : passes(control, minSuccesses))) return undefined;
    if (network === 'namespaces') minSuccesses = Math.max(minSuccesses, successesOf(control) / 2);
  }
  return `the system needs one shared network, so use ${setting('network', 'proxies')}: without faults, ${shared.length} short runs failed in namespaces and ${shared.length} passed on the machine's network`;
}

function controlRequest(plan: RunPlan, { verdict }: ControlOutcome, hadFaults: boolean): RunRequest {
  const { hasDrawnFaults: _, ...request } = plan.request;
  const timeLimitMs = hadFaults ? lengthMs.min : Math.min(lengthMs.max, Math.max(lengthMs.min, plan.timeLimitMs));
  const needsBound = verdict.verdict !== 'violation' && !plan.system.health.progress?.isDeclared;
  return {
    ...request,
    ...(needsBound && { progressWithin: assumedBound }),
    // Without `upgrade`, an option has only its first value.
    options: { ...plan.options, ...plan.workloadOptions },
    nemesis: 'none',
    rate: Math.max(minRate, plan.rate),
    timeLimit: `${timeLimitMs}ms`,
  };
}
