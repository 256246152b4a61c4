import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { System } from '../../system-under-test/contract/system.ts';
import { withRequestTimeout } from '../client/request-timeout.ts';
import { defaultSystem } from '../config/default-system.ts';
import { defaultSystemFile } from '../config/find.ts';
import { freshScope, systemNamed } from '../config/systems.ts';
import { serviceProvider } from '../databases/services/provide.ts';
import { createEnvironment, environmentNamed, environments, requireField } from '../environments/catalogue.ts';
import { missingStartMessage } from '../run/plan.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { printable } from '../support/terminal.ts';
import { checkSystem, type SystemCheck } from '../system-check/check-system.ts';
import { workloadNamed } from '../workloads/catalogue.ts';
import { fitToSystem } from '../workloads/fit-to-system.ts';
import { type Command, text, warnIgnored } from './command.ts';
import { clusterOptions, initCluster } from './init/cluster.ts';

/** The check kills and pauses real nodes. */
const checkable = environments.filter(({ nodes, hasOnlyOwnFaults }) => nodes !== 'virtual' && !hasOnlyOwnFaults);

/** `faultline system check FILE | init FILE`: validates or creates a system definition file. */
export const system: Command = {
  options: (argv) =>
    clusterOptions(argv)
      .positional('action', { choices: ['check', 'init'], describe: 'whether to test a system file or to write one' })
      .positional('file', {
        type: 'string',
        describe: 'a YAML file, or a TypeScript config; check also takes the name of a system',
        defaultDescription: "faultline.yaml, or system.yaml with --compose; for check, also the config's only system",
      })
      .option('environment', {
        type: 'string',
        defaultDescription: 'local',
        choices: checkable.map(({ name }) => name),
        describe: 'check: where nodes run; it kills and pauses them',
      })
      .option('workload', {
        type: 'string',
        describe: 'init: the workload to draft (default: register); check: also try the operations of this workload',
      })
      .option('request-timeout', {
        type: 'string',
        describe: 'check: how long a client waits for a response, such as 5s',
      }),
  async run(args) {
    const fromCompose = text(args, 'compose') !== undefined;
    if (fromCompose && args.action === 'check')
      throw new UsageError('--compose applies only to init; to check a Compose project, use --environment compose');
    const file = text(args, 'file');
    const workload = text(args, 'workload');
    if (args.action === 'init') {
      warnIgnored(args, ['environment', 'request-timeout'], 'it applies only to check');
      return initCluster(args, file ?? (fromCompose ? 'system.yaml' : defaultSystemFile));
    }
    warnIgnored(args, ['command'], 'it applies only to init');
    const checked = systemNamed(file ?? defaultSystem('argument: faultline system check <file>'));
    return check(checked, text(args, 'environment') ?? 'local', workload, text(args, 'request-timeout'));
  },
};

/** The system as a run in `environment` would see it. @throws UsageError if it cannot run there */
function inEnvironment(system: System, name: string): Pick<SystemCheck, 'system' | 'compose'> {
  const environment = environmentNamed(name);
  if (environment.field === undefined) {
    if (system.processes !== undefined) return { system: serviceProvider(environment)(system) };
    const other = checkable.find(({ field }) => field !== undefined && system[field] !== undefined);
    const instead = other === undefined ? '' : `, or check it with --environment ${other.name}`;
    throw new UsageError(`${missingStartMessage(system)}, which the check requires: add a field 'start'${instead}`);
  }
  requireField(environment, system);
  const scoped = system.configured?.({}, freshScope(), []) ?? system;
  return environment.resolve?.(scoped, {}, 'none') ?? { system: scoped };
}

async function check(
  system: System,
  environment: string,
  workloadName: string | undefined,
  requestTimeout: string | undefined,
): Promise<number> {
  if (system.maelstrom !== undefined)
    throw new UsageError(`check takes a system file; to try ${system.name}, use faultline maelstrom test`);
  if (system.placeOf === undefined)
    throw new UsageError(`system '${system.name}' is built in; check takes a system of your own`);
  const checked = inEnvironment(system, environment);
  const name = workloadName ?? (system.application && 'requests');
  const workload = name === undefined ? undefined : fitToSystem(checked.system, workloadNamed(name));
  const directory = mkdtempSync(join(tmpdir(), 'faultline-system-'));
  const interrupt = onInterrupt();
  let mistakes = 0;
  let namesLog = false;
  try {
    await checkSystem({
      ...checked,
      system: withRequestTimeout(checked.system, requestTimeout),
      workload,
      environment: await createEnvironment(environment),
      where: { runDirectory: join(directory, 'run'), storeDirectory: directory },
      signal: interrupt.signal,
      series: randomUUID().slice(0, 8),
      onFinding({ shows, mistake, note }) {
        if (mistake !== undefined) mistakes++;
        if (mistake?.message.includes(directory)) namesLog = true;
        const where = mistake === undefined ? '' : `\n    ${mistake.place}: ${mistake.message}`;
        const more = note === undefined ? where : `\n    ${note}`;
        process.stdout.write(printable(`${mistake === undefined ? 'ok' : 'no'}  ${shows}${more}\n`));
      },
    });
    if (interrupt.signal.aborted) {
      process.stdout.write('interrupted: the check is incomplete\n');
      return exitCodes.undecided;
    }
    process.stdout.write(mistakes === 0 ? 'no mistakes\n' : `${mistakes} ${mistakes === 1 ? 'mistake' : 'mistakes'}\n`);
    return mistakes === 0 ? exitCodes.pass : exitCodes.violation;
  } catch (error) {
    if (String(error).includes(directory)) namesLog = true;
    throw error;
  } finally {
    interrupt.done();
    // A log that a message names must still exist when the user reads the message.
    if (!namesLog) rmSync(directory, { recursive: true, force: true });
  }
}
