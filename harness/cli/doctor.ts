import { fdatasync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { defaultSystem } from '../config/default-system.ts';
import { systemNamed } from '../config/systems.ts';
import { environments, requireField } from '../environments/catalogue.ts';
import type { DoctorCheck, EnvironmentDescriptor } from '../environments/cluster/descriptor.ts';
import { tryFaults } from '../run/try-faults.ts';
import { availableMemory } from '../support/available-memory.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { packaged } from '../support/installation.ts';
import { printable } from '../support/terminal.ts';
import { columns } from './columns.ts';
import { type Command, logToStderr, text } from './command.ts';

const withPreflight = environments.filter(({ preflight }) => preflight !== undefined);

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
        choices: withPreflight.map(({ name }) => name),
        describe: 'the environment of the system to check; default: each that the system defines',
      }),
  async run(args) {
    const system = text(args, 'system');
    const only = withPreflight.find(({ name }) => name === text(args, 'environment'));
    if (system !== undefined || only !== undefined)
      return exitCodeOf(await checkClusters(system ?? defaultSystem(), only));
    const found = await Promise.all([checkNode(), checkHost(), checkDisk()]);
    const toolsOf = async (environment: EnvironmentDescriptor) => (await environment.checkTools?.()) ?? [];
    const existing = await Promise.all(environments.filter(({ nodes }) => nodes === 'existing').map(toolsOf));
    printSection('this machine', [...found, ...existing.flat()]);
    for (const environment of environments.filter(({ nodes }) => nodes === 'processes' || nodes === 'containers')) {
      const faults = await tryFaults(await environment.create(logToStderr));
      printSection(environment.name, [...(await toolsOf(environment)), ...faults]);
      found.push(...faults);
    }
    for (const environment of environments.filter(({ nodes }) => nodes === 'virtual'))
      printSection(environment.name, await toolsOf(environment));
    return exitCodeOf(found);
  },
};

const exitCodeOf = (found: readonly DoctorCheck[]): number =>
  found.every(({ ok }) => ok !== false) ? exitCodes.pass : exitCodes.error;

async function checkClusters(name: string, only?: EnvironmentDescriptor): Promise<DoctorCheck[]> {
  const system = systemNamed(name);
  if (only !== undefined) requireField(only, system);
  const chosen = only === undefined ? withPreflight.filter(({ field }) => system[field!] !== undefined) : [only];
  if (chosen.length === 0) {
    const fields = withPreflight.map(({ field }) => `'${field}'`).join(' or ');
    throw new UsageError(
      `expected a field ${fields} in system '${system.name}', found neither: for other environments, omit --system`,
    );
  }
  const found: DoctorCheck[] = [];
  for (const environment of chosen) {
    const checks = await defined(environment.preflight?.(system), 'the chosen environments have a preflight check');
    printSection(environment.name, checks);
    found.push(...checks);
  }
  return found;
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

async function checkHost(): Promise<DoctorCheck> {
  const freeMiB = Math.round(availableMemory() / 2 ** 20);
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
      await promisify(fdatasync)(file.fd);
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
