/**
 * `faultline system check` starts a system once and tries each thing that its file declares, to find mistakes in that
 * file.
 */

import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import { chosenSize } from '../../../system-under-test/contract/nodes.ts';
import { areConvergent, offersOperation, type System } from '../../../system-under-test/contract/system.ts';
import { clientNodes, managedNodes, type Role, roleOf } from '../../../system-under-test/contract/topology.ts';
import { sendOnce } from '../../client/send-once.ts';
import { TimeLimit } from '../../client/time-limit.ts';
import type { Network } from '../../config/request.ts';
import { tracedCallsFor } from '../../config/traced-calls.ts';
import { environmentNamed, outlivesRun } from '../../environments/catalogue.ts';
import type { ClusterPlan, Crash, Environment, RunningCluster } from '../../environments/cluster/environment.ts';
import { withAdvice } from '../../environments/cluster/failure-advice.ts';
import { describeTail } from '../../environments/cluster/node-log.ts';
import { tracerFor, whySkipped } from '../../environments/local/tracer-choice.ts';
import { extensions } from '../../extensions/index.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { setting } from '../../support/settings.ts';
import type { Time } from '../../support/time.ts';
import { knownWorkloads, operationNames, requiredOperations, workloads } from '../../workloads/catalogue.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';
import type { Workload } from '../../workloads/workload.ts';
import { notListeningNote } from '../phases/failed-start.ts';
import { setUp } from '../phases/set-up.ts';
import { StartedSystem } from '../phases/started-system.ts';
import { NotTried, placeIn, SystemFileError, Trial, type TrialOptions } from './experiment.ts';
import { experiments } from './experiments.ts';
import { observeFollowers } from './followers.ts';
import { faultGaps, type Gap, guaranteeGaps } from './gaps.ts';
import { deadAndPausedNodes, lostMajorityIsUnknown, timeoutsAreUnknown } from './indefinite-outcomes.ts';
import { checkFollowers, servedEverywhere } from './leader-advice.ts';
import { linkProbeCheck } from './link-probe.ts';
import { observeLinkTraffic } from './link-traffic.ts';
import { checkLostResponses } from './lost-responses.ts';
import { checkAdmin, checkClock, checkMembership } from './members-and-clock.ts';
import { isOwnOperation, tryWorkload } from './own-operations.ts';
import { checkRequestIds } from './request-ids.ts';

/** The result of one check. `mistake` is undefined if the check passed. */
export interface Finding {
  readonly shows: string;
  readonly mistake: SystemFileError | undefined;
  /** A remark that is not an error in the system file. */
  readonly note?: string;
  /** Why the check could not be completed. */
  readonly notTried?: string;
}

export interface ClusterCheckOptions extends TrialOptions {
  readonly workload?: Workload | undefined;
  /** Called with each finding as soon as it is known. */
  readonly onFinding: (finding: Finding) => void;
}

export interface SystemCheck {
  readonly system: System;
  /** A workload whose operations are tried too. The system must support it. */
  readonly workload?: Workload | undefined;
  readonly environment: Environment;
  /** By default, that of a run. */
  readonly network?: Network | undefined;
  readonly compose?: ClusterPlan['compose'];
  readonly where: Pick<ClusterPlan, 'runDirectory' | 'storeDirectory'>;
  readonly signal: AbortSignal;
  readonly series: string;
  readonly onFinding: (finding: Finding) => void;
}

/**
 * Starts all roles or a small cluster, or connects to the system's hosts, and checks that the system behaves as its
 * system file describes.
 */
export async function checkSystem(options: SystemCheck): Promise<SystemFacts> {
  const { doubtsNetwork, ...facts } = await checkOnce(options);
  if (doubtsNetwork && options.network === undefined && (await passesOnProxies(options))) {
    const message = `the same checks passed on the machine's network. If the nodes need one shared network, pass ${setting('network', 'proxies')} to this check and to each run`;
    options.onFinding({
      shows: 'the nodes work in separate network namespaces',
      mistake: new SystemFileError(placeIn(options.system, options.system.topology ? 'roles' : 'start'), message),
    });
  }
  return facts;
}

/** Repeats the checks silently, up to their first mistake. The logs of the first start stay as they are. */
async function passesOnProxies(options: SystemCheck): Promise<boolean> {
  if (options.signal.aborted) return false;
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const where = { ...options.where, runDirectory: `${options.where.runDirectory}-on-proxies` };
  function onFinding({ mistake }: Finding): void {
    if (mistake === undefined) return;
    failed.abort();
    throw mistake;
  }
  return checkOnce({ ...options, network: 'proxies', where, signal, onFinding }).then(
    () => !signal.aborted,
    (error: unknown) => {
      if (error instanceof SystemFileError || error instanceof EnvironmentError) return false;
      throw error;
    },
  );
}

interface SystemFacts {
  /** What cannot be tried on this system. */
  readonly gaps: Gap[];
  /** Those of the nodes at the start. */
  readonly statuses: readonly NodeStatus[];
}

interface CheckResult extends SystemFacts {
  /** The nodes were in namespaces, which may have caused a mistake. */
  readonly doubtsNetwork: boolean;
}

async function checkOnce(options: SystemCheck): Promise<CheckResult> {
  const { system, workload, environment, compose, where, signal, series } = options;
  let hasMistake = false;
  function onFinding(finding: Finding): void {
    hasMistake ||= finding.mistake !== undefined;
    options.onFinding(finding);
  }
  const check = reportingCheck(onFinding);
  await check('every operation is used by a workload', async () => serveWorkloads(system, workload));
  const { topology } = system;
  const fixed = environmentNamed(environment.name).nodeCount?.(system);
  const numbered = Array.from({ length: fixed ?? chosenSize(system.processes, 3) }, (_, at) => `n${at + 1}`);
  const nodes = topology && fixed === undefined ? managedNodes(topology) : numbered;
  const isExisting = outlivesRun(environment.name);
  const served = clientNodes(topology, nodes);
  const starts = isExisting
    ? `all nodes are running (${nodes.join(', ')})`
    : topology
      ? `all roles start (${nodes.join(', ')})`
      : (['one node starts', 'two nodes start', 'three nodes start'][nodes.length - 1] ??
        `${nodes.length} nodes start`);
  const plan = {
    system,
    nodes,
    options: {},
    bugs: [],
    seed: 1,
    clientProcesses: 0,
    compose,
    network: { name: options.network, prefersNamespaces: true },
    ...where,
  };
  // As in a run with partitions, which the check of the links predicts.
  const traced = tracedCallsFor('partition', system, nodes);
  let running: RunningCluster | undefined;
  try {
    await check(starts, async () => {
      running = await environment.start({ ...plan, traced }, signal).catch((error: unknown) => {
        if (!(error instanceof EnvironmentError)) throw error;
        const message = system.redact?.(error.message) ?? error.message;
        const place = isExisting ? placeIn(system, environment.name) : placeOfStartError(system, error);
        throw new SystemFileError(place, message, { cause: error });
      });
    });
    if (running === undefined) return { gaps: guaranteeGaps(system), statuses: [], doubtsNetwork: false };
    const started: RunningCluster = running;
    const elects = system.health.hasLeader && served.length > 1 ? ' and one is the leader' : '';
    const statuses: NodeStatus[] = [];
    const isReady = await check(
      nodes.length === 1 ? 'the node becomes ready' : `the nodes become ready${elects}`,
      async () => {
        const note = await becomesReady(system, started, environment, signal, (status) => statuses.push(status));
        return note ?? undeclaredLeaderNote(system, started);
      },
    );
    // The compose and ssh environments send their own probes.
    const tryProbe = isReady && !isExisting ? linkProbeCheck(system, started) : undefined;
    if (tryProbe !== undefined) await check('the probe that measures network faults gets a reply', tryProbe);
    const gaps = isReady ? await faultGapsIn(environment, plan, started) : [];
    const isSetUp =
      isReady &&
      (await check('the setup, if any, succeeds', async () => {
        const leader = await started.cluster.leader();
        const node = served.find((one) => one === leader) ?? defined(served[0], 'clients use at least one node');
        await setUp(system, started, node, environment.time, signal).catch((error: Error) => {
          throw new SystemFileError(placeIn(system, 'setup'), error.message, { cause: error });
        });
      }));
    for (const extension of isSetUp ? extensions : []) {
      const own = await extension.systemCheck?.(system);
      if (own !== undefined) await check(own.title, () => own.run(started, environment.time, signal));
    }
    if (isSetUp && system.clocks !== undefined && !isExisting)
      await check('a node reports its clock', () => checkClock(system, started, environment.time));
    if (isSetUp && started.cluster.membership !== undefined)
      await check(
        'a member can be removed and added',
        async () => whyExcluded(system, 'membership') ?? checkMembership(system, started, environment.time),
      );
    for (const [name, { userDefined }] of Object.entries(system.admin ?? {}))
      if (isSetUp && userDefined && started.cluster.administration !== undefined)
        await check(
          `the admin action ${name} succeeds`,
          async () => whyExcluded(system, 'admin') ?? checkAdmin(system, started, name),
        );
    if (isSetUp)
      await checkRunningCluster({ system, workload, running: started, series, time: environment.time, onFinding });
    // The checks above only report that a crashed node did not respond, and its exit may be reported later than that.
    if (isReady)
      await new StartedSystem(started, environment, plan, signal).untilRestarted({
        stopsAtCrash: true,
        limitMs: exitReportMs,
      });
    const [crash] = isReady ? started.crashes() : [];
    if (crash !== undefined) onFinding({ shows: 'the nodes stay up', mistake: mistakeOfCrash(system, crash) });
    // The mistake of a failed start already names the other network.
    const doubtsNetwork = isReady && hasMistake && started.network?.mayNeedSharing === true;
    return { gaps: [...guaranteeGaps(system), ...gaps], statuses, doubtsNetwork };
  } finally {
    await running?.stop();
  }
}

const exitReportMs = 2000;

function mistakeOfCrash(system: System, { node, how, logTail }: Crash): SystemFileError {
  const error = new Error(`${node} crashed with ${how}; ${describeTail(logTail)}`);
  return new SystemFileError(placeOfStartError(system, error), system.redact?.(error.message) ?? error.message);
}

/** A campaign is planned before any `status` function has been called. */
async function undeclaredLeaderNote(
  { health, simulation, topology }: System,
  { cluster }: RunningCluster,
): Promise<string | undefined> {
  if (health.hasLeader || simulation !== undefined || cluster.nodes.length < 3) return undefined;
  const leader = await cluster.leader();
  if (leader === undefined) return undefined;
  if (!clientNodes(topology, cluster.nodes).includes(leader))
    return health.progress?.needs === undefined
      ? `${leader} leads in its role; if that role can fail over, set 'progress.needs' to majority, or no outage counts while a node is down`
      : undefined;
  return `${leader} leads; add 'hasLeader: true', or campaigns omit the faults and scenarios for a leader`;
}

async function faultGapsIn({ name }: Environment, plan: ClusterPlan, running: RunningCluster): Promise<Gap[]> {
  const { system, nodes } = plan;
  // A `status` function does not declare whether it reports a leader.
  const hasLeader = system.health.hasLeader ?? (await running.cluster.leader()) !== undefined;
  const setting = { system, running, environment: name, hasLeader };
  if (environmentNamed(name).nodes !== 'processes') return faultGaps(setting);
  // The cluster knows whether the tracer can be built only if it has needed the tracer.
  const tracer = await tracerFor({ ...plan, traced: tracedCallsFor('all', system, nodes) });
  const explain = (fault: string) =>
    tracer.obstacle === undefined
      ? running.whySkipped?.(fault)
      : whySkipped(fault, system, tracer, running.network?.name);
  return faultGaps({ ...setting, whySkipped: explain });
}

/** With roles, the location of the first role that the error names, by itself or by one of its nodes. */
function placeOfStartError(system: System, { message }: Error): string {
  const { topology } = system;
  const [, steps, at] = /\b(bootstrap|afterStart)\.(\d+) on /.exec(message) ?? [];
  if (topology === undefined)
    return steps === undefined ? placeIn(system, 'start', 'command') : placeIn(system, steps, at!);
  const [role] = (message.match(/'\w+'|\w+/g) ?? []).flatMap((word) =>
    [...topology.roles, ...(topology.onceRoles ?? [])].filter(
      ({ name, nodes }) => word === `'${name}'` || nodes.includes(word),
    ),
  );
  return placeIn(system, 'roles', ...(role === undefined ? [] : [role.name]));
}

/** Runs the operation checks on a cluster that is already running and ready. */
export async function checkRunningCluster({ onFinding, workload, ...options }: ClusterCheckOptions): Promise<void> {
  const { system, running } = options;
  const check = reportingCheck(onFinding);
  const offers = (names: readonly string[]): boolean => names.every((name) => offersOperation(system, name));
  const trial = new Trial(options);
  await trial.untilServed();
  const checkLinks = await observeLinkTraffic(trial, running);
  const followers = await observeFollowers(trial, running.cluster);
  if (followers !== undefined) {
    const isRight = await check('clients find the leader when followers reject their requests', () =>
      checkFollowers(trial, followers),
    );
    if (!isRight || system.health.servedBy === undefined) trial.useOnly(followers.leader, servedEverywhere(followers));
  }
  if (system.connections === undefined && !hasOnlyRequests(system))
    await check('a write that gets HTTP 504 (timeout) counts as unknown, not as ok or failed', () =>
      timeoutsAreUnknown(trial),
    );
  const mayConflict = areConvergent(system.writes);
  for (const { needs, shows, perform, needsLinearizableWrites } of experiments)
    if (offers(needs) && !(mayConflict && needsLinearizableWrites)) await check(shows, () => perform(trial));
  if (system.requestIds?.operations?.length)
    await check('a request that is sent again with its id takes effect once', () => checkRequestIds(trial));
  if (trial.stale !== undefined) onFinding({ shows: 'replicas catch up', mistake: undefined, note: trial.stale });
  // The experiments cover change feeds, whose watchers need lasting connections.
  if (workload !== undefined && workload.object !== 'feed')
    await check(`the operations of workload ${workload.name} succeed`, () =>
      tryWorkload(trial, workload, options.time),
    );
  if (checkLinks !== undefined) await check('the nodes do not bypass the link proxies', checkLinks);
  // The harness sends HTTP requests itself and never repeats them, so only custom connections need this check.
  if (system.connections !== undefined && !hasOnlyRequests(system))
    await check('if a response is lost, the outcome is unknown and the request is not repeated', () =>
      checkLostResponses(trial, system, running),
    );
  if (!offers(['write']) || running.cluster.processes === undefined) return;
  await check(
    'a write to a dead node fails, and one to a paused node is unknown',
    async () => whyExcluded(system, 'kill', 'pause') ?? deadAndPausedNodes(trial, running, options.time),
  );
  if (system.topology === undefined && trial.nodes.length > 1 && !mayConflict)
    await check(
      'a write without a majority is unknown',
      async () => whyExcluded(system, 'pause') ?? lostMajorityIsUnknown(trial, running),
    );
}

function whyExcluded(system: System, ...faults: readonly string[]): NotTried | undefined {
  const [exclusion] = faults.flatMap((name) => exclusionOf({ kind: 'fault', name }, { system }) ?? []);
  return exclusion && new NotTried(exclusion.reason);
}

/** Returns a function that runs one check, reports its finding and resolves to whether it passed. */
const reportingCheck =
  (onFinding: SystemCheck['onFinding']) =>
  async (shows: string, work: () => Promise<unknown>): Promise<boolean> => {
    const finding = await work().then(
      (result) => ({
        shows,
        mistake: undefined,
        ...(typeof result === 'string' && { note: result }),
        ...(result instanceof NotTried && { notTried: result.reason }),
      }),
      (error: unknown) => ({ shows, mistake: asMistake(error) }),
    );
    onFinding(finding);
    return finding.mistake === undefined;
  };

function asMistake(error: unknown): SystemFileError {
  if (error instanceof SystemFileError) return error;
  throw error;
}

/**
 * An operation is useless if every workload that uses it also needs an operation that the system lacks. Returns a note on
 * the own operations that no workload lists: a workload in another file may use them, or final operations may.
 */
function serveWorkloads(system: System, chosen: Workload | undefined): string | undefined {
  const needs = [...knownWorkloads(), ...(chosen === undefined ? [] : [chosen])].map((workload) => ({
    name: workload.name,
    operations: operationNames({ ...workload, operations: [...workload.operations, ...(workload.occasional ?? [])] }),
    needed: requiredOperations(workload),
  }));
  const offers = Object.keys(system.operations);
  for (const offered of offers) {
    const users = needs.filter(({ operations }) => operations.includes(offered));
    const lacks = users.map(({ name, needed }) => ({ name, missing: needed.filter((one) => !offers.includes(one)) }));
    if (lacks.some(({ missing }) => missing.length === 0)) continue;
    if (isOwnOperation(system, offered) && (users.length === 0 || offered === 'delete' || chosen !== undefined))
      continue;
    const why = lacks.map(({ name, missing }) => `workload ${name} also needs ${missing.join(', ')}`).join('; ');
    throw new SystemFileError(
      placeIn(system, 'operations'),
      `${offered} cannot be used by any workload: ${why || 'no workload has this operation'}`,
    );
  }
  const builtIn = new Set(workloads.flatMap(({ operations, occasional = [] }) => [...operations, ...occasional]));
  const unchecked = offers.filter((name) => isOwnOperation(system, name) && (name === 'delete' || !builtIn.has(name)));
  if (chosen !== undefined || unchecked.length === 0) return undefined;
  return `not checked without --workload: ${unchecked.join(', ')}`;
}

async function becomesReady(
  system: System,
  running: RunningCluster,
  environment: Environment,
  signal: AbortSignal,
  onStatus: (status: NodeStatus) => void,
): Promise<string | undefined> {
  const { nodes } = running.cluster;
  const { time } = environment;
  const { missing: unmet, statuses } = await new StartedSystem(
    running,
    environment,
    { system, nodes },
    signal,
  ).untilReady({
    // An existing cluster may restart its nodes by itself.
    stopsAtCrash: !outlivesRun(environment.name),
    explainsCrash: true,
  });
  for (const status of statuses.values()) if (status !== undefined) onStatus(status);
  if (unmet === undefined) {
    const leading = [...statuses.values()].flatMap((status) => (status?.role === 'leader' ? [status] : []));
    const rivals = [...Map.groupBy(leading, ({ group }) => group).values()].find(({ length }) => length > 1);
    if (rivals === undefined) return notListeningNote(running, system, environment.name);
    throw new SystemFileError(
      placeIn(system, 'status', 'leads'),
      `${rivals.map(({ id }) => id).join(' and ')} are all leaders according to this expression; if each leads its own shard, report its 'group'`,
    );
  }
  const missing = signal.aborted ? unmet : withAdvice(unmet, running, { hasTimedOut: true });
  const allResponded = [...statuses.values()].every((status) => status !== undefined);
  if (allResponded)
    throw new SystemFileError(placeIn(system, 'status', 'leads'), `according to this expression, ${missing}`);
  // Dependencies come first, so this is the most likely cause.
  const node = defined(
    nodes.find((one) => statuses.get(one) === undefined),
    'some node has no status',
  );
  const role = roleOf(system.topology, node);
  if (
    role !== undefined &&
    (role.name !== system.topology!.clientsUse || (await failsRoleCheck(role, node, running, time)))
  )
    throw new SystemFileError(placeIn(system, 'roles', role.name, 'ready'), missing);
  // A status request that got a response is reported as "did not become ready".
  const isSilent = missing.includes('did not respond') && role === undefined && !outlivesRun(environment.name);
  throw new SystemFileError(isSilent ? placeIn(system, 'start', 'command') : placeIn(system, 'status'), missing);
}

/** Whether a node that clients use fails the `ready` check of its role, which precedes `status`. */
async function failsRoleCheck(
  { isReady }: Role,
  node: string,
  { cluster }: RunningCluster,
  time: Time,
): Promise<boolean> {
  const endpoint = cluster.addressOf?.(node);
  if (endpoint === undefined) return true;
  if (isReady === undefined) return false;
  const limit = new TimeLimit(time);
  try {
    return !(await limit.within(1000, isReady(node, endpoint, sendOnce)));
  } catch {
    return true;
  } finally {
    limit.close();
  }
}

const hasOnlyRequests = ({ application, operations }: System): boolean =>
  application?.requests.length === Object.keys(operations).length;
