import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runFaults } from '../../nemesis/nemesis.ts';
import { choose, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { raftKv as system } from '../../system-under-test/reference/raft-kv/system.ts';
import { tracedCallsFor } from '../config/traced-calls.ts';
import type { DoctorCheck } from '../environments/cluster/descriptor.ts';
import type { Environment, RunningCluster } from '../environments/cluster/environment.ts';
import { defined } from '../support/defined.ts';
import { EnvironmentError } from '../support/errors.ts';
import { nsPerMs, sleep } from '../support/time.ts';
import { StartedSystem } from './phases/started-system.ts';

const seed = 1;
/** Long enough that no single fault is shortened. */
const scheduleMs = 60_000;
const writeEveryMs = 5;

/** Injects each fault once, alone, into a small cluster and reports the measurements. Takes about 20 s. */
export async function tryFaults(environment: Environment): Promise<readonly DoctorCheck[]> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-doctor-'));
  const signal = new AbortController().signal;
  const nodes = ['n1', 'n2', 'n3'];
  const where = { runDirectory: join(directory, 'run'), storeDirectory: directory };
  const traced = { ...tracedCallsFor('power,stuck-disk', system, nodes), isOptional: true };
  let running: RunningCluster | undefined;
  try {
    running = await environment.start(
      { system, nodes, options: {}, bugs: [], seed, clientProcesses: 1, proxiesClients: true, traced, ...where },
      signal,
    );
    const { missing } = await new StartedSystem(running, environment, { system, nodes }, signal).untilReady();
    if (missing !== undefined) return [{ what: 'a cluster', state: `never became ready: ${missing}`, ok: false }];
    await running.beginLoad?.();
    return await injectAll(running, environment);
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return [{ what: 'a cluster', state: error.message, ok: undefined }];
  } finally {
    await running?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function injectAll(running: RunningCluster, { time }: Environment): Promise<readonly DoctorCheck[]> {
  const { cluster } = running;
  const all = parseNemesis('all') as Extract<ReturnType<typeof parseNemesis>, { kind: 'all' }>;
  const choice = choose(all, cluster);
  if (choice.kind === 'impossible') return [{ what: 'faults', state: choice.why, ok: false }];
  const { faults, leftOut } = choice;
  const over = new AbortController();
  const writing = write(running, time, over.signal);
  const report = await runFaults({
    cluster,
    faults,
    schedule: schedule(faults, scheduleMs, seed).filter(({ solo }) => solo),
    maxExtensionMs: scheduleMs, // otherwise a busy host runs out of time before the last fault
    time: { nowMs: () => time.nowNs() / nsPerMs, sleep: (ms, signal) => sleep(time, ms, signal) },
    random: stream(seed, 'doctor'),
    note: () => undefined,
    signal: new AbortController().signal,
  });
  over.abort('done');
  await writing;
  return [
    ...report.faults.map(({ name, evidence }): DoctorCheck => {
      const [injection] = evidence;
      if (injection === undefined)
        return {
          what: name,
          state: 'no node could be chosen in time; perhaps the machine is busy: try again',
          ok: false,
        };
      const { inject, heal } = injection;
      return { what: name, state: `${inject.what}; healed: ${heal.what}`, ok: inject.proven && heal.proven };
    }),
    ...leftOut.map(({ name, why }): DoctorCheck => ({ what: name, state: why, ok: undefined })),
  ];
}

/** Generates writes, because some faults are observable only under write load. */
async function write(running: RunningCluster, time: Environment['time'], signal: AbortSignal): Promise<void> {
  const { nodes } = running.cluster;
  const client = running.client(0);
  for (let value = 0; !signal.aborted; value++) {
    const operation = { f: 'write', key: 'x', value };
    const node = defined(nodes[value % nodes.length], 'a cluster has a node');
    await client.perform({ node, operation, timeoutMs: 500 });
    await sleep(time, writeEveryMs, signal);
  }
  await client.close();
}
