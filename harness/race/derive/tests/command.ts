/** Runs a test command, and records the requests that it sends to the application or serves in its own processes. */
import { execa } from 'execa';
import { serviceRoles } from '../../../../system-under-test/contract/topology.ts';
import { servers as databases } from '../../../databases/catalogue.ts';
import { formatList } from '../../../diagnosis/grammar.ts';
import { UsageError } from '../../../support/errors.ts';
import { killOrphans } from '../../../support/process-table.ts';
import type { Testbed } from '../../application/testbed.ts';
import type { Launch } from '../../scope/written-files.ts';
import type { Recording } from '../record/recording.ts';
import { RecordingProxy } from '../record/recording-proxy.ts';
import { guardDatabases } from './database-guard.ts';
import { applicationVariables, withHooks } from './environment.ts';
import { FixedPorts } from './fixed-ports.ts';
import { HookServer } from './hook-server.ts';
import { Recorder, testsNode } from './recorder.ts';
import { TestConnections } from './test-connections.ts';

export interface CommandOptions {
  readonly testbed: Testbed;
  readonly signal: AbortSignal;
  /** By node. Empty unless the nodes are local processes. */
  readonly launches: ReadonlyMap<string, Launch>;
}

/** @throws UsageError if nothing was recorded */
export async function recordCommand(command: string, options: CommandOptions): Promise<Recording> {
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
  let ending: string | undefined;
  try {
    const url = await proxy.listen();
    const variables = launch ? databaseVariables(testbed, launch, await connections.listen()) : {};
    // Vitest overwrites BASE_URL with Vite's base path.
    const urls = { BASE_URL: url, FAULTLINE_URL: url };
    const { path: log } = testbed.contexts.addLog(testsNode, hookServer.logPath);
    const env = withHooks(command, { ...variables, ...urls }, { socket: await hookServer.listen(), log });
    traffic.onServed = (step) => recorder.onApplicationStep(step);
    const fixedPorts = launches.size > 0 ? await FixedPorts.of(topology, Number(new URL(url).port)) : undefined;
    const guard = await guardDatabases({
      fixedPorts,
      command,
      topology,
      isLocal: launches.size > 0,
      guarded: testbed.isGuarded ? Object.values(launch?.dependencies ?? {}).flat() : undefined,
      onRefused: (error) => failure.abort(error),
    });
    if (typeof guard === 'string') fixedPorts?.requireUnused(guard);
    if (typeof guard === 'string') ending = await run(['/bin/sh', '-c', command], env, signal);
    else
      ending = await run([...(await guard.launcher()), '/bin/sh', '-c', command], env, signal).finally(() =>
        guard.end(),
      );
    if (!signal.aborted) await recorder.finish();
    recording.notes.push(...(fixedPorts?.notes ?? []));
    if (typeof guard === 'string' && recording.hasDirectAccess)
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
  if (!recorder.hasProxied && !recording.isInProcess)
    throw new UsageError(
      `--record: the command ended with ${ending ?? 'exit code 0'}, and ${whyNothing(recorder, launch, ending !== undefined)}`,
    );
  if (ending !== undefined) recording.doubt = `the command ended with ${ending}`;
  const { unreadable } = states;
  if (unreadable.length > 0 && recording.hasDirectAccess)
    recording.notes.push(
      `the tests' rows of ${formatList(unreadable.map(([table]) => table))} were not copied: ${unreadable[0]![1]}`,
    );
  if (recording.hasDirectAccess) await reclaim(testbed, recording);
  return recording;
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

/** Resolves to the exit code or the signal, as text, unless the command succeeds. */
async function run(
  [program, ...words]: readonly string[],
  env: Record<string, string>,
  signal: AbortSignal,
): Promise<string | undefined> {
  signal.throwIfAborted();
  // Standard output is for the results. The command leads a process group, so that its process tree can be ended.
  const child = execa(program!, words, { env, stdio: ['ignore', 2, 2], detached: true, reject: false });
  const stop = (): void => void (child.pid !== undefined && killOrphans(child.pid));
  signal.addEventListener('abort', stop);
  const { exitCode, signal: killedBy } = await child;
  signal.removeEventListener('abort', stop);
  stop();
  return exitCode === 0 ? undefined : (killedBy ?? `exit code ${exitCode}`);
}

function whyNothing({ hookedRequests, recording }: Recorder, launch: Launch | undefined, hasFailed: boolean): string {
  if (hookedRequests > 0 && launch === undefined)
    return 'called the application in process, which can be recorded only with local processes and databases that faultline starts';
  if (hookedRequests > 0)
    return "its requests sent no statement to the run's databases; the tests may use SQLite or mocks, or read another variable than the application does";
  if (recording.hasDirectAccess)
    return "used the run's database, but no request was seen; its framework may need a hook (see docs/reference/test-recording.md), or the command replaces NODE_OPTIONS, PYTHONPATH or RUBYOPT instead of adding to it";
  const advice = hasFailed ? 'first correct the error in its output above' : 'see its output';
  return `sent no request to the URL in BASE_URL, nor in process; ${advice}. If the tests use that URL: under Vitest they must read FAULTLINE_URL instead, and a command that contains $BASE_URL needs single quotes`;
}
