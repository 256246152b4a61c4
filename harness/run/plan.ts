import { faultNameIn, splitDuration } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import { resizeName } from '../../nemesis/faults/resize.ts';
import { nemesisNames, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { fitsTimeLimit } from '../../nemesis/schedule.ts';
import { maxClusterSize, requestedSize } from '../../system-under-test/contract/nodes.ts';
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { clientNodes, managedNodes } from '../../system-under-test/contract/topology.ts';
import { withRequestTimeout } from '../client/request-timeout.ts';
import { faultSettingsFor } from '../config/fault-settings.ts';
import { configArguments } from '../config/in-use.ts';
import { markPublic } from '../config/known-secrets.ts';
import { networks, type RunPlan, type RunRequest } from '../config/request.ts';
import {
  declaredValues,
  hiddenValue,
  quotedOption,
  rememberSecrets,
  withoutSecretOptions,
  withoutSecrets,
} from '../config/secret-options.ts';
import { freshScope, referenceTo, simulatedSecret, systemNamed } from '../config/systems.ts';
import {
  environmentNamed,
  environments,
  hasVirtualTime,
  outlivesRun,
  requireField,
} from '../environments/catalogue.ts';
import type { EnvironmentDescriptor } from '../environments/cluster/descriptor.ts';
import { serviceProvider } from '../environments/services/provide.ts';
import { defined } from '../support/defined.ts';
import { EnvironmentError, UsageError, unknownName } from '../support/errors.ts';
import { givenSetting, setting } from '../support/settings.ts';
import { concurrency, durationMs } from '../support/units.ts';
import { stdioWorkloads, workloadNamed, workloads } from '../workloads/catalogue.ts';
import { fitToSystem } from '../workloads/fit-to-system.ts';
import { atIsolation } from '../workloads/isolation.ts';
import { checkExcludedFaults } from '../workloads/known-limits.ts';
import { workloadsIn } from '../workloads/sharing.ts';
import type { Workload } from '../workloads/workload.ts';
import { requirementOf, withProgressBound } from './availability/needs.ts';
import { companionPlans } from './companions/plans.ts';
import { atSpeed, requireSpeed } from './planning/at-speed.ts';
import { isolationFor, withGuaranteesOf } from './planning/checks.ts';
import { requireStepFeatures } from './planning/step-needs.ts';

export type { RunPlan, RunRequest };

/** These need no proxy for each link. */
const maxStdioNodes = 100;
/** Times are nanoseconds in doubles, which are exact for 104 days, and a load may last twice its time limit. */
export const maxTimeLimitMs = 50 * 24 * 3_600_000;
/** Operations per second; far more than one harness can record. */
export const maxRate = 1_000_000_000;

export const defaults = {
  system: 'raft-kv',
  nemesis: 'none',
  environment: 'local',
  nodes: 5,
  concurrency: '2n',
  rate: 500,
  timeLimit: '20s',
} as const;

/** @throws UsageError for an unknown name */
export function defaultEnvironmentFor(system: string | System): string {
  const { processes } = typeof system === 'string' ? systemNamed(system, simulatedSecret) : system;
  return processes?.image === undefined ? defaults.environment : 'docker';
}

/** The defaults that depend on the system and the workload. @throws UsageError */
export function defaultsFor(system: string, workload = 'requests'): Partial<RunRequest> {
  // An application's requests cost more than the operations of a database, and need more clients to overlap.
  if (workload === 'requests' && systemNamed(system).application !== undefined)
    return { workload, rate: 100, concurrency: '10' };
  const [main] = workloadsIn(workload);
  // A race for an abandoned lock takes its holder and two rivals.
  const hasLeases = workloads.some(({ name, leaseMs }) => name === main && leaseMs !== undefined);
  return hasLeases && systemNamed(system, simulatedSecret).processes?.maxNodes === 1 ? { concurrency: '3' } : {};
}

/** Resolves and validates the whole request before anything starts. @throws UsageError if the request is invalid */
export function plan(request: RunRequest): RunPlan {
  const system = systemNamed(request.system, hasVirtualTime(request.environment) ? simulatedSecret : undefined);
  requireSecrets(request, system, [request.workload, request.nemesis, ...request.bugs]);
  const [main] = workloadsIn(request.workload);
  const named = system.stdio === undefined ? workloadNamed(main) : undefined;
  const [workloadOptions, forSystem] = splitOptions(request, system, named);
  requireSpeed(request, system);
  const fitted = named && fitToSystem(atSpeed(system, request.speed), named, workloadOptions);
  const timeLimitMs = durationMs(request.timeLimit, '--time-limit');
  if (timeLimitMs > maxTimeLimitMs)
    throw new UsageError(
      `--time-limit: expected at most 50d (the limit on the duration of a run), found '${request.timeLimit}'`,
    );
  const environment = environmentNamed(request.environment);
  checkEnvironment(environment, system);
  if (request.network !== undefined && !networks.includes(request.network))
    throw unknownName('network', request.network, networks);
  const bugs = [...new Set(request.bugs)];
  const options = optionsOf(system, forSystem, bugs, 0);
  const newOptions = optionsOf(system, forSystem, bugs, -1);
  const prefix = environment.nodes === 'existing' ? freshScope() : '';
  const withServices = serviceProvider(environment);
  const served = withServices(system.configured?.(options, prefix, bugs) ?? system);
  const { system: configured, ...resolved } = environment.resolve?.(served, options, request.nemesis) ?? {
    system: served,
  };
  if (request.nemesis !== 'none') requireStepFeatures(environment, configured);
  const scope = resolved.compose !== undefined && resolved.compose.olderData === undefined ? '' : prefix;
  const { topology, stdio } = configured;
  const workload = fitted ?? stdioWorkload(request.workload, configured, options);
  const nodes = nodeNames(configured, environment.nodeCount?.(system) ?? requestedNodes(request, system));
  checkNemesis(request, workload, configured, nodes);
  const seed = wholeNumber(request.seed, '--seed', 0, Number.MAX_SAFE_INTEGER);
  if (!(request.rate > 0 && Number.isFinite(request.rate)) && !(stdio && request.rate === 0))
    throw new UsageError(`--rate: '${request.rate}' must be greater than 0`);
  if (request.rate > maxRate)
    throw new UsageError(`--rate: expected at most ${maxRate} (the limit on the rate), found ${request.rate}`);
  const requested = concurrency(request.concurrency, clientNodes(topology, nodes).length, '--concurrency');
  const reference = referenceTo(request.system, options, scope, bugs);
  const isolation = isolationFor(request, configured, workload);
  const timed = withLimitsOf(request, configured);
  requirementOf(timed, nodes);
  const planned: RunPlan = {
    request,
    system: timed,
    reference,
    ...resolved,
    workload: withGuaranteesOf(timed, options, atIsolation(workload, isolation)),
    ...(isolation === undefined ? {} : { isolation }),
    nemesis: request.nemesis,
    environment: request.environment,
    nodes,
    concurrency: Math.min(requested, workload.concurrencyMax ?? requested),
    rate: request.rate,
    ...((timed.requestTimeoutMs ?? workload.timeoutMs) < workload.timeoutMs && { hasShortTimeout: true }),
    timeLimitMs,
    ...(request.failover !== undefined && {
      failoverMs: durationMs(request.failover, '--failover') / (request.speed ?? 1),
    }),
    seed,
    bugs,
    options,
    workloadOptions,
    ...(changingOption(system, request) !== undefined
      ? {
          upgraded: {
            options: newOptions,
            system: withServices(system.configured?.(newOptions, scope, bugs) ?? system),
          },
        }
      : {}),
  };
  // The run plans them again, for the system that it has started.
  companionPlans(planned);
  return planned;
}

function stdioWorkload(name: string, { stdio }: System, options: RunPlan['options']): Workload {
  const create = stdioWorkloads().get(name);
  if (create !== undefined) return create(options);
  throw unknownName(`${stdio?.protocol} workload`, name, [...stdioWorkloads().keys()]);
}

/** `names` are the other public parts of the request. */
function requireSecrets(
  request: Pick<RunRequest, 'system' | 'options'>,
  system: System,
  names: readonly string[] = [],
): void {
  const ofFile = [...declaredValues(system.options).ordinary, ...(system.logPatterns?.errors ?? [])];
  markPublic([system.name, request.system, ...names, ...ofFile]);
  const [hidden] = Object.entries(request.options).find(([, value]) => value === hiddenValue) ?? [];
  if (hidden !== undefined)
    throw new UsageError(
      `option '${hidden}' is a secret, so its value was not stored; add ${setting('option', `${hidden}=VALUE`)}`,
    );
  rememberSecrets(request);
}

/** The system with the timeouts, the progress bound and the speed of the request. @throws UsageError */
export function withLimitsOf(request: RunRequest, system: System): System {
  const { requestTimeout, progressWithin, speed, readyWithin } = request;
  const limited = atSpeed(withProgressBound(withRequestTimeout(system, requestTimeout), progressWithin), speed);
  if (readyWithin === undefined) return limited;
  const readyWithinMs = durationMs(readyWithin, '--ready-within');
  if (system.processes === undefined || outlivesRun(request.environment))
    throw new UsageError('--ready-within: expected nodes that faultline starts; set the limit in the system file');
  return { ...limited, processes: { ...system.processes, readyWithinMs } };
}

/** The part of a plan that starts a system with roles, for a command without a workload. @throws UsageError */
export function clusterOf(
  request: Pick<RunRequest, 'system' | 'environment' | 'options'>,
): Pick<RunPlan, 'system' | 'compose' | 'nodes' | 'options'> {
  const named = systemNamed(request.system);
  requireSecrets(request, named);
  const environment = environmentNamed(request.environment);
  checkEnvironment(environment, named);
  const changing = changingOption(named, request);
  if (changing !== undefined) throw new UsageError(`--option ${assignmentOf(changing)}: expected one value`);
  const options = optionsOf(named, request, [], 0);
  const system = serviceProvider(environment)(named.configured?.(options) ?? named);
  const resolved = environment.resolve?.(system, options, defaults.nemesis) ?? { system };
  return { ...resolved, options, nodes: nodeNames(resolved.system, 1) };
}

/** The first option that is given as `OLD..NEW`. A value that the system declares may itself contain dots. */
const changingOption = (
  system: System,
  { options }: Pick<RunRequest, 'options'>,
): readonly [string, string] | undefined =>
  Object.entries(options).find(
    ([name, value]) => value.includes('..') && !system.options[name]?.values?.includes(value),
  );

const assignmentOf = ([name, value]: readonly [string, string]): string =>
  `${name}=${withoutSecrets({ [name]: value })[name]}`;

function checkNemesis(request: RunRequest, workload: Workload, system: System, nodes: readonly string[]): void {
  const { nemesis: text, timeLimit } = request;
  checkExcludedFaults(system);
  const nemesis = parseNemesis(text, faultSettingsFor(system, nodes));
  if (nemesis.kind === 'unknown') {
    const unknownFault = splitFaults(text)
      .map(faultNameIn)
      .find((kind) => !nemesisNames.includes(kind));
    if (unknownFault === undefined || unknownFault === '') throw new UsageError(`--nemesis: ${nemesis.why}`);
    throw unknownName('fault', unknownFault, nemesisNames);
  }
  const long = nemesis.faults.find((fault) => !fitsTimeLimit(fault, durationMs(timeLimit, '--time-limit')));
  if (long !== undefined && splitFaults(text).some((fault) => splitDuration(fault).length !== undefined))
    throw new UsageError(
      `--nemesis ${text}: ${long.name} does not fit into ${givenSetting('time-limit')} ${timeLimit}`,
    );
  if (nemesis.faults.length > 1 && nemesis.faults.some(({ name }) => name === resizeName))
    throw new UsageError(
      `--nemesis ${text}: resize injects its own partitions and restarts; use a separate run for other faults`,
    );
  const triggered = nemesis.faults.find(({ trigger }) => trigger !== undefined);
  const whyNoLogs = triggered && environmentNamed(request.environment).whyNoLogs?.(system);
  if (whyNoLogs !== undefined)
    throw new UsageError(
      `--nemesis: ${defined(triggered, 'a fault has a trigger').name} waits for a log line, but ${whyNoLogs}`,
    );
  const changing = changingOption(system, request);
  const upgrades = nemesis.faults.some(({ name }) => name === 'upgrade');
  if (changing !== undefined && !upgrades)
    throw new UsageError(
      `--option ${assignmentOf(changing)}: two values require an upgrade; add upgrade to ${setting('nemesis')}`,
    );
  if (changing === undefined && upgrades && nemesis.kind === 'faults')
    throw new UsageError(
      `--nemesis upgrade: specify the option to change, as in ${setting('option', 'NAME=OLD..NEW')}; options of '${system.name}': ${Object.keys(system.options).join(', ') || 'none'}`,
    );
  const pauses = nemesis.kind === 'faults' && nemesis.faults.some(({ name }) => name === 'client-pause');
  if (pauses && workload.clients !== 'processes') {
    const others = workloads.filter(({ clients }) => clients === 'processes').map(({ name }) => name);
    throw new UsageError(
      `--nemesis client-pause: the clients of workload '${workload.name}' are not processes; use one of ${others.join(', ')}`,
    );
  }
}

/** The system file may set a maximum, or list its sizes. */
function requestedNodes({ nodes }: RunRequest, { processes, stdio }: System): number {
  const max = stdio === undefined ? maxClusterSize : maxStdioNodes;
  if (nodes > max)
    throw new UsageError(`--nodes: ${nodes} must be a whole number from 1 to ${max} (the limit on nodes)`);
  return requestedSize(processes, wholeNumber(nodes, '--nodes', 1, max));
}

function nodeNames({ topology, stdio }: System, size: number): readonly string[] {
  if (topology !== undefined) return managedNodes(topology);
  return stdio?.nodeNames(size) ?? Array.from({ length: size }, (_, i) => `n${i + 1}`);
}

function checkEnvironment(environment: EnvironmentDescriptor, system: System): void {
  const { name, field, hostsStdioNodes } = environment;
  if (system.stdio !== undefined) {
    if (hostsStdioNodes) return;
    const expected = environments.filter((other) => other.hostsStdioNodes).map((other) => other.name);
    throw new UsageError(
      `--environment: expected ${expected.join(' or ')} for ${system.stdio.protocol} nodes, found '${name}'`,
    );
  }
  requireField(environment, system);
  const routed = system.topology?.roles.find(({ hosts }) => hosts !== undefined);
  if (routed !== undefined && !hasVirtualTime(name))
    throw new UsageError(
      `${defined(system.source, 'the system comes from a definition').placeOf(['roles', routed.name, 'hosts'])}: in the environment ${name}, the nodes would call the real ${defined(routed.hosts, 'the role has hosts').join(', ')}; use ${setting('environment', 'simulated')}, or remove 'hosts' and pass them {{urls.${routed.name}}}`,
    );
  if (system.generatedTls !== undefined && !['processes', 'containers'].includes(environment.nodes))
    throw new UsageError(
      `${defined(system.source, 'the system comes from a definition').placeOf(['tls', 'generate'])}: in the environment ${name}, nodes cannot get generated certificates; use ${setting('environment', 'local')} or docker, or name your own with 'tls.ca'`,
    );
  if (field !== undefined || system.processes !== undefined) return;
  const other = environments.find((one) => one.field !== undefined && system[one.field] !== undefined);
  const instead = other === undefined ? '' : `, or run it with ${setting('environment', other.name)}`;
  throw new UsageError(
    `${missingStartMessage(system)}, which the environment ${name} needs: add a field 'start'${instead}`,
  );
}

/** The first half of an error message, including the location in the system file. */
export const missingStartMessage = (system: System): string =>
  `${defined(system.source, 'the system comes from a definition').placeOf(['start'])}: system '${system.name}' has no start command`;

/** Returns the options of the workload, and the request without them. */
function splitOptions(request: RunRequest, system: System, workload?: Workload): [Record<string, string>, RunRequest] {
  const declared = workload?.options ?? {};
  const given = Object.entries(request.options);
  const own = given.filter(([name]) => Object.hasOwn(declared, name) && !Object.hasOwn(system.options, name));
  for (const [name, value] of own) checkOptionValue(name, value, defined(declared[name], 'the option is declared'));
  const options = Object.fromEntries(given.filter((entry) => !own.includes(entry)));
  return [Object.fromEntries(own), { ...request, options }];
}

const positiveInteger = { pattern: /^[1-9]\d*$/, expected: 'a whole number of at least 1' };

function checkOptionValue(name: string, value: string, option: OptionDeclaration): void {
  const { values, format = positiveInteger, worthTrying = [] } = option;
  if (values === undefined && [option.default, ...worthTrying].includes(value)) return;
  if (values !== undefined && !values.includes(value)) throw unknownName(`value of option '${name}'`, value, values);
  if (values === undefined && !format.pattern.test(value))
    throw new UsageError(`--option ${name}: ${quotedOption(name, value)} must be ${format.expected}`);
}

/** For an option given as `OLD..NEW`, `side` selects the first or the last value. */
function optionsOf(
  system: System,
  request: Pick<RunRequest, 'options'>,
  bugs: readonly string[],
  side: 0 | -1,
): Record<string, string> {
  const options: Record<string, string> = {};
  const names = system.bugs.map(({ name }) => name);
  for (const bug of bugs) {
    const planted = system.bugs.find(({ name }) => name === bug);
    if (planted === undefined) throw unknownName('bug', bug, names);
    Object.assign(options, planted.options);
  }
  for (const [name, given] of Object.entries(request.options)) {
    const values = system.options[name]?.values?.includes(given) ? [given] : given.split('..');
    if (values.length > 2 || values[0] === values[1])
      throw new UsageError(
        `--option ${name}: ${quotedOption(name, given)} must be one value, or two different ones as OLD..NEW`,
      );
    const value = defined(values.at(side), 'an option has a value');
    const declared = system.options[name];
    if (declared === undefined)
      throw unknownName(`option of system '${system.name}'`, name, Object.keys(system.options));
    checkOptionValue(name, value, declared);
    options[name] = value;
  }
  return options;
}

function wholeNumber(value: number, what: string, min: number, max: number): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new UsageError(`${what}: ${value} must be a whole number from ${min} to ${max}`);
}

/** The command that repeats this run. */
export const commandOf = (plan: RunPlan): string[] => [
  ...['npx', 'faultline'],
  ...argumentsOf({ ...withoutSecretOptions(plan.request), nodes: plan.nodes.length, bugs: plan.bugs }),
];

export function isValidRequest(request: RunRequest): boolean {
  try {
    plan(request);
    return true;
  } catch (error) {
    if (error instanceof UsageError || error instanceof EnvironmentError) return false;
    throw error;
  }
}

/** The arguments of `faultline` that repeat this run. */
export function argumentsOf(request: RunRequest): string[] {
  return [
    'run',
    ...['--system', request.system, '--workload', request.workload, '--nemesis', request.nemesis],
    ...(request.hasDrawnFaults ? ['--drawn-faults'] : []),
    ...(request.at === undefined ? [] : ['--at', request.at]),
    ...['--environment', request.environment, '--nodes', String(request.nodes), '--concurrency', request.concurrency],
    ...['--rate', String(request.rate), '--time-limit', request.timeLimit, '--seed', String(request.seed)],
    ...request.bugs.flatMap((bug) => ['--bug', bug]),
    ...Object.entries(request.options).flatMap(([name, value]) => ['--option', `${name}=${value}`]),
    ...(request.isolation === undefined ? [] : ['--isolation', request.isolation]),
    ...(request.requestTimeout === undefined ? [] : ['--request-timeout', request.requestTimeout]),
    ...(request.progressWithin === undefined ? [] : ['--progress-within', request.progressWithin]),
    ...(request.network === undefined ? [] : ['--network', request.network]),
    ...(request.speed === undefined ? [] : ['--speed', String(request.speed)]),
    ...(request.failover === undefined ? [] : ['--failover', request.failover]),
    ...(request.readyWithin === undefined ? [] : ['--ready-within', request.readyWithin]),
    ...configArguments(),
  ];
}
