import { availableParallelism, freemem, tmpdir } from 'node:os';
import { findCompose, runSync } from '../config/compose-command.ts';
import { systemNamed } from '../config/systems.ts';
import { checkCompose } from '../environments/compose/preflight.ts';
import { engineCapabilities } from '../environments/docker/capabilities.ts';
import { dockerEnvironment } from '../environments/docker/docker.ts';
import { engine } from '../environments/docker/engine.ts';
import { localEnvironment } from '../environments/local/local.ts';
import { checkSsh } from '../environments/ssh/preflight.ts';
import { type DoctorCheck, tryFaults } from '../run/try-faults.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { packaged } from '../support/installation.ts';
import { printable } from '../support/terminal.ts';
import { columns } from './columns.ts';
import { type Command, logToStderr, text } from './command.ts';
import { existingClusters, requireField } from './existing-clusters.ts';

/** `faultline doctor`: tests which environments and faults work on this host, or on a system's cluster. */
export const doctor: Command = {
  options: (argv) =>
    argv
      .option('system', {
        type: 'string',
        describe: 'check the Compose project or the hosts of this system instead; starts and harms no node',
      })
      .option('environment', {
        type: 'string',
        choices: existingClusters,
        describe: 'with --system: the one to check; default: each that the system defines',
      }),
  async run(args) {
    const system = text(args, 'system');
    const only = existingClusters.find((name) => name === text(args, 'environment'));
    if (system !== undefined) return exitCodeOf(await checkClusters(system, only));
    if (only !== undefined) throw new UsageError(`--environment ${only} needs --system`);
    const found = [...(await Promise.all([checkNode(), checkHost(), checkDisk()])), composeVersion(), sshVersion()];
    printSection('this machine', found);
    for (const environment of [localEnvironment(), dockerEnvironment(logToStderr)]) {
      const faults = await tryFaults(environment);
      const engines = environment.name === 'docker' ? await dockerEngine() : [];
      printSection(environment.name, [...engines, ...faults]);
      found.push(...faults);
    }
    return exitCodeOf(found);
  },
};

const exitCodeOf = (found: readonly DoctorCheck[]): number =>
  found.every(({ ok }) => ok !== false) ? exitCodes.pass : exitCodes.error;

async function checkClusters(name: string, only?: (typeof existingClusters)[number]): Promise<DoctorCheck[]> {
  const system = systemNamed(name);
  if (only !== undefined) requireField(system, only);
  const environments = only === undefined ? existingClusters.filter((field) => system[field] !== undefined) : [only];
  if (environments.length === 0)
    throw new UsageError(
      `expected a field 'compose' or 'ssh' in system '${system.name}', found neither: for other environments, omit --system`,
    );
  const found: DoctorCheck[] = [];
  for (const environment of environments) {
    const checks = await (environment === 'compose' ? checkCompose(system, {}) : checkSsh(system));
    printSection(environment, checks);
    found.push(...checks);
  }
  return found;
}

function composeVersion(): DoctorCheck {
  try {
    const [program, ...args] = findCompose();
    const version = runSync(program, [...args, 'version', '--short']).stdout.trim();
    return { what: 'compose', state: [program, ...args, version].join(' '), ok: true };
  } catch {
    return { what: 'compose', state: 'not found; only --environment compose needs it', ok: undefined };
  }
}

function sshVersion(): DoctorCheck {
  const { status, stderr } = runSync('ssh', ['-V']);
  if (status === 0) return { what: 'ssh', state: stderr.trim(), ok: true };
  return { what: 'ssh', state: 'not found; only --environment ssh needs it', ok: undefined };
}

const marks = { true: 'ok', false: 'no', undefined: '--' };

function printSection(title: string, found: readonly DoctorCheck[]): void {
  const lines = found.map(({ what, state, ok }) => [`${marks[`${ok}`]}  ${what}`, state] as const);
  process.stdout.write(printable(`${title}\n${columns(lines)}\n`));
}

async function checkNode(): Promise<DoctorCheck> {
  const ok = packaged || Number(process.versions.node.split('.')[0]) >= 24;
  return { what: 'node', state: `${process.version}${ok ? '' : ': Node 24 is required; npm ci installs it'}`, ok };
}

/** Empty if no engine responds. The reason is reported with the fault checks. */
async function dockerEngine(): Promise<readonly DoctorCheck[]> {
  const abilities = await engine().then(engineCapabilities, () => undefined);
  return abilities === undefined ? [] : [{ what: 'engine', state: abilities.summary, ok: true }];
}

async function checkHost(): Promise<DoctorCheck> {
  const freeMiB = Math.round(freemem() / 2 ** 20);
  // A node of the reference system takes about 70 MiB.
  const ok = freeMiB > 600;
  return {
    what: 'machine',
    state: `${availableParallelism()} cores, ${freeMiB} MiB free${ok ? '' : '; five nodes need about 600 MiB'}`,
    ok,
  };
}

async function checkDisk(): Promise<DoctorCheck> {
  const { mkdtemp, open, rm } = await import('node:fs/promises');
  const { join } = await import('node:path');
  const directory = await mkdtemp(join(tmpdir(), 'faultline-doctor-'));
  try {
    const file = await open(join(directory, 'sync'), 'w');
    const startMs = performance.now();
    for (let i = 0; i < 20; i++) {
      await file.write('x');
      await file.datasync();
    }
    const ms = (performance.now() - startMs) / 20;
    await file.close();
    return { what: 'disk', state: `a synced write takes ${ms.toFixed(2)} ms in ${tmpdir()}`, ok: true };
  } catch (error) {
    return { what: 'disk', state: `cannot write to ${tmpdir()}: ${(error as Error).message}`, ok: false };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
