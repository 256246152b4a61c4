/** Gives the clients of each seed their own modules, globals and disk, by evaluating the system's definition again. */
import process from 'node:process';
import type { DefinitionFile, Definitions } from '../../../../config/definition-file.ts';
import { serviceProvider } from '../../../../environments/services/provide.ts';
import { builtinModulesOf } from '../runtime/builtins/builtin-modules.ts';
import { restoreSharedObjectsAfter } from '../runtime/builtins/shared-objects.ts';
import { currentProcess, outsideSimulation } from '../runtime/current.ts';
import { createFsModule } from '../runtime/fs/fs-module.ts';
import type { Volume } from '../runtime/fs/volume.ts';
import { useOwnGlobals } from '../runtime/globals.ts';
import { createLoader } from '../runtime/modules/loader.ts';
import { parseNodeCommand } from '../runtime/modules/node-command.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import { evaluateConfig } from './config-modules.ts';

/** Call it inside the clients' process. */
export async function loadClients(
  clients: SimulatedProcess,
  volume: Volume,
  file: DefinitionFile,
): Promise<Definitions> {
  const directory = process.cwd();
  const write = (fd: 1 | 2, text: string): void =>
    outsideSimulation(() => void (fd === 1 ? process.stdout : process.stderr).write(text));
  const builtin = builtinModulesOf(clients, process, () => createFsModule(clients, volume, () => directory, write));
  const command = parseNodeCommand(clients.name, { arguments: [file.path], environment: {} }, directory);
  useOwnGlobals(clients);
  restoreSharedObjectsAfter(clients);
  removeListenersAfter(clients);
  const loader = createLoader(clients, {
    command,
    directory,
    builtin,
    provided: file.provided,
    changedPaths: volume.journal.changedPaths,
  });
  const definitions = file.definitionsIn(await withoutConsole(clients, () => evaluateConfig(file, loader)));
  clients.loadsAddons = true;
  return { ...definitions, system: serviceProvider({ nodes: 'virtual' })(definitions.system) };
}

/** What the modules log while they load was printed when the command started. A logger may keep these methods. */
async function withoutConsole<T>({ globals }: SimulatedProcess, load: () => Promise<T>): Promise<T> {
  const real = console;
  const own = { ...console };
  let isLoading = true;
  for (const name of ['debug', 'log', 'info', 'warn', 'error'] as const)
    own[name] = (...args) => void (isLoading || outsideSimulation(() => real[name](...args)));
  globals.console = own;
  const loaded = await load();
  isLoading = false;
  return loaded;
}

/** The clients use the real `process`, whose listeners would keep the modules of every seed in memory. */
function removeListenersAfter(clients: SimulatedProcess): void {
  const onNew = (name: string, listener: () => void): void => {
    if (currentProcess() === clients) clients.onExit(() => process.off(name, listener));
  };
  process.on('newListener', onNew);
  clients.onExit(() => process.off('newListener', onNew));
}
