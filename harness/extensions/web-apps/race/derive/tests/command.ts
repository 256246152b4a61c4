/** Runs a test command, and records the requests that it sends to the application or serves in its own processes. */
import { join } from 'node:path';
import type { Redactor } from '../../../../../../system-under-test/contract/application.ts';
import { serviceRoles } from '../../../../../../system-under-test/contract/topology.ts';
import { minEmbeddedLength, SecretValues } from '../../../../../../system-under-test/define/secret-values.ts';
import { formatList } from '../../../../../diagnosis/grammar.ts';
import { servers as databases } from '../../../../../environments/services/catalogue.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { wiringOf } from '../../application/race-variables.ts';
import type { Testbed } from '../../application/testbed.ts';
import type { Launch } from '../../scope/written-files.ts';
import type { Recording } from '../record/recording.ts';
import { RecordingProxy } from '../record/recording-proxy.ts';
import { guardDatabases } from './database-guard.ts';
import { applicationVariables, withHooks } from './environment.ts';
import { FixedPorts } from './fixed-ports.ts';
import { HookServer } from './hook-server.ts';
import { Recorder, testsNode } from './recorder.ts';
import { type CommandFailure, runCommand } from './run-command.ts';
import { TestConnections } from './test-connections.ts';
import { commandEnded, failureIn } from './test-failure.ts';
import { readEnvFile, type Surroundings, testVariablesOf } from './test-variables.ts';

export interface CommandOptions {
  readonly testbed: Testbed;
  readonly signal: AbortSignal;
  /** By node. Empty unless the nodes are local processes. */
  readonly launches: ReadonlyMap<string, Launch>;
}

/** @throws UsageError if nothing was recorded */
export async function recordCommand(command: string, redactor: Redactor, options: CommandOptions): Promise<Recording> {
  const first = await recordOnce(command, redactor, options, 'open');
  let { result } = first;
  // A connection does not show whether it is for a request, or a check that the port is free.
  if (first.mayNeedFreePort) {
    process.stderr.write('faultline: running the command again, in case it needs the fixed port to be free\n');
    const second = await recordOnce(command, redactor, options, 'closed');
    if (!(second.result instanceof UsageError)) {
      result = second.result;
      result.notes.push('the command ran twice; only its second run, with the fixed port free, was recorded');
    }
  }
  if (result instanceof UsageError) throw result;
  return result;
}

async function recordOnce(
  command: string,
  redactor: Redactor,
  options: CommandOptions,
  fixedPort: 'open' | 'closed',
): Promise<{ result: Recording | UsageError; mayNeedFreePort: boolean }> {
  const { testbed, launches } = options;
  const { topology, traffic, servers } = testbed;
  await testbed.untilIdle();
  const recorder = new Recorder(testbed);
  const { recording, states, failure } = recorder;
  const proxy = new RecordingProxy(testbed.processes.hostOf(servers[0]!)!, {
    recording,
    begin: () => recorder.beginProxied(),
    check: () => testbed.requireIntact(),
  });
  const signal = AbortSignal.any([options.signal, failure.signal, proxy.failure.signal]);
  const hookServer = new HookServer(recorder);
  const connections = new TestConnections(testbed, recorder);
  // Tests create and drop databases, so they get no existing server.
  const isShared = serviceRoles(topology).some(({ service }) => service!.url !== undefined);
  const launch = isShared ? undefined : launches.get(servers[0]!);
  let fixedPorts: FixedPorts | undefined;
  let failed: CommandFailure | undefined;
  try {
    const url = await proxy.listen();
    const ports = launch ? await connections.listen() : new Map<string, number>();
    const variables = launch ? databaseVariables(testbed, launch, ports) : {};
    // Vitest overwrites BASE_URL with Vite's base path.
    const urls = { BASE_URL: url, FAULTLINE_URL: url };
    const { path: log } = testbed.contexts.addLog(testsNode, hookServer.logPath);
    const env = withHooks(command, { ...variables, ...urls }, { socket: await hookServer.listen(), log });
    traffic.onServed = (step) => recorder.onApplicationStep(step);
    if (launches.size > 0)
      fixedPorts = await FixedPorts.of(topology, fixedPort === 'open' ? Number(new URL(url).port) : undefined);
    const surroundings = launch && (await surroundingsOf(testbed, launch, env, ports));
    const redact = outputRedactor(recorder, surroundings, redactor);
    const guard = await guardDatabases({
      fixedPorts,
      command,
      topology,
      isLocal: launches.size > 0,
      guarded: testbed.isGuarded ? Object.values(launch?.dependencies ?? {}).flat() : undefined,
      onRefused: (error) => failure.abort(error),
    });
    if (typeof guard === 'string') fixedPorts?.onUntraced(guard, testbed.isGuarded);
    if (typeof guard === 'string') failed = await runCommand(['/bin/sh', '-c', command], env, signal, redact);
    else
      failed = await runCommand([...(await guard.launcher()), '/bin/sh', '-c', command], env, signal, redact).finally(
        () => guard.end(),
      );
    if (!signal.aborted) await recorder.finish();
    if (surroundings !== undefined) recording.variables = testVariablesOf(recorder.environments, surroundings);
    if (typeof guard === 'string' && (recording.hasDirectAccess || testbed.isGuarded))
      recording.notes.push(`the test command was not kept from other databases, because ${guard}`);
  } finally {
    await Promise.all([proxy.close(), hookServer.close()]);
    connections.close();
    testbed.contexts.onDown(testsNode);
    testbed.contexts.end();
    testbed.contexts.logs.delete(testsNode);
    await states.disconnect();
    traffic.onServed = undefined;
  }
  signal.throwIfAborted();
  if (failed !== undefined) recording.doubt = describe(failed, recording, redactor);
  const portNotes = [...(fixedPorts?.notes ?? [])];
  const hasTested = recording.isInProcess || recording.writeCount > 0 || (recorder.hasProxied && failed === undefined);
  const mayNeedFreePort = fixedPorts?.wasReached === true && !hasTested;
  if (!recorder.hasProxied && !recording.isInProcess) {
    if (mayNeedFreePort && recording.hasDirectAccess) await reclaim(testbed, recording);
    return {
      result: new UsageError(`--record: ${[whyNothing(recorder, launch), ...portNotes].join('. Note: ')}`),
      mayNeedFreePort,
    };
  }
  recording.notes.push(...portNotes);
  hideInRoutes(recording);
  const { unreadable } = states;
  if (unreadable.length > 0 && recording.hasDirectAccess)
    recording.notes.push(
      `the tests' rows of ${formatList(unreadable.map(([table]) => table))} were not copied: ${unreadable[0]![1]}`,
    );
  if (recording.hasDirectAccess) await reclaim(testbed, recording);
  return { result: recording, mayNeedFreePort };
}

/** Undoes what the tests did to the databases. If they changed the schema, only a new start can. */
async function reclaim(testbed: Testbed, { isInProcess }: Recording): Promise<void> {
  await testbed.processes.kill();
  await testbed.setOutsideBlocked(isInProcess);
  const resets = await Promise.allSettled(Array.from(testbed.traffic.databases.values(), (one) => one.reset()));
  await (resets.some(({ status }) => status === 'rejected') ? testbed.renew() : testbed.processes.startKilled());
}

function databaseVariables({ topology }: Testbed, launch: Launch, ports: ReadonlyMap<string, number>) {
  const defaults = serviceRoles(topology).map(({ name, service }) =>
    databases[service!.kind].clientDefaults?.(ports.get(name)!),
  );
  return Object.assign({}, ...defaults, applicationVariables(launch, ports)) as Record<string, string>;
}

/** `added` are the variables that the command got, and `ports` those of its databases, which close with it. */
async function surroundingsOf(
  { topology, folder }: Testbed,
  launch: Launch,
  added: Readonly<Record<string, string>>,
  ports: ReadonlyMap<string, number>,
): Promise<Surroundings> {
  const own = launch.command.environment ?? {};
  const isOfRun = await wiringOf(launch, topology);
  const testPorts = [...ports.values(), new URL(added.FAULTLINE_URL!).port].map(String);
  const isOfTests = (value = ''): boolean => value.split(/\W+/).some((word) => testPorts.includes(word));
  return {
    given: { ...process.env, ...added },
    envFile: readEnvFile(join(folder, '.env')),
    isWiring: (name, value) => (name in own && isOfRun(own[name]!)) || isOfTests(value) || isOfTests(added[name]),
  };
}

/** A segment of a path that is a secret must not become part of the route's name. */
function hideInRoutes({ variables, exchanges }: Recording): void {
  const secrets = variables.values.flatMap(Object.values).filter(({ length }) => length >= minEmbeddedLength);
  for (const { request, observation } of exchanges)
    for (const secret of secrets) if (request.path.includes(secret)) observation!.lookups.add(secret);
}

/** Also hides the values that the tests have put into their environment so far. */
function outputRedactor(
  recorder: Recorder,
  surroundings: Surroundings | undefined,
  redactor: Redactor,
): (text: string) => string {
  const secrets = new SecretValues();
  const known = new Set<object>();
  return (text) => {
    for (const environment of recorder.environments) {
      if (surroundings === undefined || known.has(environment)) continue;
      known.add(environment);
      const { values, reserves } = testVariablesOf([environment], surroundings);
      for (const value of [...values, ...reserves].flatMap(Object.values))
        if (value.length >= minEmbeddedLength) secrets.add(value);
    }
    return redactor.text(secrets.redact(text));
  };
}

function describe({ ending, output }: CommandFailure, { variables }: Recording, redactor: Redactor): string {
  // The short ones are words such as `test`, which any failure may have.
  const reserves = variables.reserves.flatMap(Object.values).filter(({ length }) => length >= minEmbeddedLength);
  const secrets = new SecretValues([...variables.values.flatMap(Object.values), ...reserves]);
  const message = failureIn(output, (text) => redactor.text(secrets.redact(text)));
  return `${commandEnded} ${ending}${message === '' ? '' : `: ${message}`}`;
}

const urlAdvice =
  'under Vitest they must read FAULTLINE_URL instead, and a command that contains $BASE_URL needs single quotes';

/** Tests that have failed may have stopped before their first request, so they are no evidence of any other cause. */
function whyNothing({ hookedRequests, recording }: Recorder, launch: Launch | undefined): string {
  const { doubt: failure, hasDirectAccess } = recording;
  const ending = failure === undefined ? `${commandEnded} exit code 0, and` : `${failure}. It`;
  if (hookedRequests > 0 && launch === undefined)
    return `${ending} called the application in process, which can be recorded only with local processes and databases that faultline starts`;
  if (failure !== undefined) {
    const mayLackUrl = hookedRequests === 0 && !hasDirectAccess && /url|fetch|connect/i.test(failure);
    return `${failure}. Nothing was recorded; correct that failure first${mayLackUrl ? `. If the tests use the URL in BASE_URL: ${urlAdvice}` : ''}`;
  }
  if (hookedRequests > 0)
    return `${ending} its requests sent no statement to the run's databases; the tests may use SQLite or mocks, or read another variable than the application does`;
  if (hasDirectAccess)
    return `${ending} used the run's database, but no request was seen; its framework may need a hook (see docs/reference/test-recording.md), or the command replaces NODE_OPTIONS, PYTHONPATH or RUBYOPT instead of adding to it`;
  return `${ending} sent no request to the URL in BASE_URL, nor in process; see its output. If the tests use that URL: ${urlAdvice}`;
}
