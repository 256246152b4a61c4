/** Checks that the system file reports no definite outcome for an operation whose effect is unknown. */
import { capabilityOf } from '../../../nemesis/capability.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { noConnection } from '../../../system-under-test/define/client-slot.ts';
import { describeResponse } from '../../../system-under-test/define/excerpt.ts';
import type { Outcome } from '../../client/performer.ts';
import { defaultReadyTimeoutMs, type RunningCluster } from '../../environments/cluster/environment.ts';
import type { Time } from '../../support/time.ts';
import { untilReady } from '../phases/readiness.ts';
import { NotTried, outcomeLabels, type Step, type StepResult, SystemFileError, type Trial } from './experiment.ts';
import { changesOf, stepOf } from './sample-operations.ts';

/** Longer than servers wait for a majority before they give up. */
const giveUpMs = 12_000;
const pauseMs = 1000;
/** Time for a resumed node to process the requests that it received during the pause. */
const backlogMs = 500;

const unsentRemedy =
  'if it starts with a read, which needs a majority too, try a write of one request; or check by hand that a write to a node without a majority does not count as failed';

/** False if faultline derived the outcome from the state of the connection, without a rule or function of the user. */
export function isDecidedByUser({ connections }: System, outcome: Outcome): boolean {
  if (outcome.kind === 'ok') return true;
  if (connections === undefined) return (outcome.origin?.status ?? 0) > 0;
  return !(outcome.kind === 'fail' && [noConnection, 'no-address'].some((text) => outcome.error.startsWith(text)));
}

/** Replaces the last response of each operation with HTTP 504. A gateway timeout leaves the outcome indeterminate. */
export async function timeoutsAreUnknown(trial: Trial): Promise<NotTried | undefined> {
  const timeout = { status: 504, body: { message: 'timeout' } };
  const node = await trial.server();
  const changes = changesOf(trial.system);
  const untried: string[] = [];
  for (const change of changes) {
    const { name } = change;
    const { count } = await trial.exchange(stepOf(change, trial.key(`counted-${name}`)), node);
    const instead = (at: number) => (at === count ? timeout : undefined);
    const { outcome, response } = await trial.exchange(stepOf(change, trial.key(`late-${name}`)), node, { instead });
    if (response?.status !== timeout.status) untried.push(name);
    else if (outcome.kind !== 'info')
      throw new SystemFileError(
        outcome.origin?.rule ?? trial.placeOf(name),
        `HTTP 504 to a ${name} counts as ${outcomeLabels[outcome.kind]}, but a request that timed out may have happened`,
      );
  }
  if (changes.length === 0) return new NotTried('the system has no built-in operation that writes');
  return untried.length === 0 ? undefined : new NotTried(`${untried.join(', ')} got no response to replace`);
}

/** Writes to one node while the others are paused. A timeout there must not be classified as a definite failure. */
export async function lostMajorityIsUnknown(trial: Trial, { cluster }: RunningCluster): Promise<NotTried | undefined> {
  const target = (await cluster.leader()) ?? (await trial.server());
  const others = trial.nodes.filter((node) => node !== target);
  const each = (act: (node: string) => Promise<void>) => Promise.all(others.map(act));
  await each((node) => capabilityOf(cluster, 'processes').pause(node));
  const key = trial.key('alone');
  const { outcome, origin, response } = await trial
    .exchange(['write', key, 1], target, { withinMs: giveUpMs })
    .finally(() => each((node) => capabilityOf(cluster, 'processes').resume(node)));
  if (outcome.kind !== 'fail') return undefined;
  if (!isDecidedByUser(trial.system, outcome))
    return new NotTried(`the write was not sent: ${outcome.error} (remedy: ${unsentRemedy})`);
  // A rule may replace the text of the response.
  const reply = response === undefined ? outcome.error : describeResponse(response, trial.system.redact);
  const isTimeout = origin.status > 0 && /time[ds]?[ _-]?out|deadline/i.test(`${outcome.error} ${reply}`);
  if (!isTimeout) {
    await trial.sleep(backlogMs);
    if ((await trial.reads(key)) !== 1) return new NotTried(`${target} rejected the write without a timeout: ${reply}`);
  }
  const what = `a write that did not reach a majority counts as failed, but it ${isTimeout ? 'may still take' : 'took'} effect: ${reply}`;
  throw new SystemFileError(origin.rule, what);
}

/** A refused connection is a definite failure. A missing response is indeterminate. */
export async function deadAndPausedNodes(
  trial: Trial,
  running: RunningCluster,
  time: Time,
): Promise<NotTried | string | undefined> {
  const { nodes, system } = trial;
  const node = nodes.at(-1)!;
  const { kill, start } = capabilityOf(running.cluster, 'processes');
  await kill(node);
  const key = trial.key('dead');
  const dead = await trial.performOn(node, ['write', key, 1]).finally(() => start(node));
  // Wait for the restart: a node that is not listening yet refuses connections, paused or not.
  const { signal } = new AbortController();
  const limitMs = system.processes?.readyWithinMs ?? defaultReadyTimeoutMs;
  await untilReady({ running, health: system.health, nodes, time, limitMs, signal });
  if (dead.outcome.kind === 'ok' && !(await wasServedElsewhere(trial, dead, key)))
    throw new SystemFileError(dead.origin.path, 'a write to a dead node must fail, but its outcome is ok');
  const untried = await pausedNode(trial, running, node);
  if (untried !== undefined || dead.outcome.kind !== 'info') return untried;
  return `a write to a dead node is unknown, which is safe, but a definite failure is more evidence: ${dead.outcome.error}`;
}

/**
 * If the protocol starts with a handshake, as TLS does, a new client sends nothing to a paused node. A second client
 * therefore connects before the pause.
 */
async function pausedNode(trial: Trial, { cluster }: RunningCluster, node: string): Promise<NotTried | undefined> {
  const { system } = trial;
  const { pause, resume } = capabilityOf(cluster, 'processes');
  const write = (name: string): Step => ['write', trial.key(name), 1];
  const connected = trial.client();
  let results: [StepResult, StepResult];
  try {
    await connected.perform(write('connecting'), node);
    await pause(node);
    results = await Promise.all([
      trial.performOn(node, write('paused'), pauseMs),
      connected.perform(write('paused-connected'), node, pauseMs),
    ]).finally(() => resume(node));
  } finally {
    await connected.close();
  }
  const [fresh, established] = results;
  const mistake = ({ origin, outcome }: StepResult) =>
    new SystemFileError(
      origin.rule,
      `a write to a paused node must be unknown, but its outcome is ${outcomeLabels[outcome.kind]}`,
    );
  const isDefinite = ({ outcome }: StepResult): boolean => outcome.kind !== 'info' && isDecidedByUser(system, outcome);
  if (isDefinite(fresh) && !(await wasServedElsewhere(trial, fresh, trial.key('paused')))) throw mistake(fresh);
  if (isDefinite(established)) {
    // A client may rightly report a failure if only a preliminary request timed out, so the effect decides.
    await trial.sleep(backlogMs);
    const value = await trial.reads(trial.key('paused-connected'));
    if (value !== undefined && (value === 1) !== (established.outcome.kind === 'ok')) throw mistake(established);
  }
  if (results.some(({ outcome }) => outcome.kind === 'info')) return undefined;
  const { outcome } = established;
  return new NotTried(
    `no write reached the paused node: ${outcome.kind === 'ok' ? 'another node served it' : outcome.error}`,
  );
}

/** A client library may find another node by itself. */
async function wasServedElsewhere(trial: Trial, { outcome }: StepResult, key: string): Promise<boolean> {
  if (outcome.kind !== 'ok') return false;
  if (outcome.servedBy !== undefined) return true;
  return trial.system.connections !== undefined && trial.nodes.length > 1 && (await trial.reads(key)) !== null;
}
