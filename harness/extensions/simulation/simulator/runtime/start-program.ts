import { inspect } from 'node:util';
import { nsPerSecond } from '../../../../support/time.ts';
import { builtinModulesOf } from './builtins/builtin-modules.ts';
import { defineLazy } from './builtins/copies.ts';
import { Lifecycle } from './builtins/lifecycle.ts';
import { createProcessObject } from './builtins/process-object.ts';
import { restoreSharedObjectsAfter } from './builtins/shared-objects.ts';
import { outsideSimulation } from './current.ts';
import { createFsModule } from './fs/fs-module.ts';
import type { Volume } from './fs/volume.ts';
import { moduleBuiltinOf, runMain } from './modules/loader.ts';
import type { NodeCommand } from './modules/node-command.ts';
import type { TcpNetwork } from './net/tcp-network.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import type { Launch, Program } from './threads/program.ts';

export interface ProgramOptions {
  readonly command: NodeCommand;
  /** The working directory. */
  readonly directory: string;
  readonly volume: Volume;
  readonly network: TcpNetwork;
  /** The log of the process receives this text too. */
  onStandardOutput?(text: string): void;
  /** For a program that exchanges messages over its standard streams. Takes the output instead of the log. */
  readonly onMessages?: ((text: string) => void) | undefined;
}

/** Makes a new process run a node's program. Called outside that process. Returns the writer of its standard input. */
export function startProgram(node: SimulatedProcess, options: ProgramOptions): (text: string) => void {
  const { command, directory, onMessages } = options;
  const write = (fd: 1 | 2, text: string): void => {
    if (fd === 1 && node.isAlive) options.onStandardOutput?.(text);
    if (fd === 2 || onMessages === undefined) node.log(text);
    else if (node.isAlive) onMessages(text);
  };
  const { process } = launch(node, { command, directory, write }, options);
  // The pipe stays open, so the process does not end for lack of work.
  if (onMessages !== undefined) node.loop.ref();
  return (text) => node.loop.io(() => void process.stdin.push(text));
}

function launch(node: SimulatedProcess, given: Launch, options: ProgramOptions): Program {
  const { command, directory, write, source } = given;
  const { volume, network } = options;
  const anyBuiltin = (name: string): unknown => (name === 'module' ? moduleBuiltinOf(node) : builtin(name));
  const lifecycle = new Lifecycle(node, command.execArgv, (text) => write(2, text));
  const process = createProcessObject(node, { command, directory, lifecycle, write, builtin: anyBuiltin });
  const { cwd } = process;
  const start: Program['start'] = (child, next) => {
    const writeWhileAlive: Launch['write'] = (fd, text) => void (child.isAlive && next.write(fd, text));
    const started = outsideSimulation(() => launch(child, { ...next, write: writeWhileAlive }, options));
    child.onExit(() => reportSoftRefusal(started));
    return started;
  };
  const program: Program = { ...given, node, process, lifecycle, builtin: anyBuiltin, start };
  const builtin = builtinModulesOf(node, process, () => createFsModule(node, volume, cwd, write), program);
  node.hooks = lifecycle;
  node.globals.process = process;
  defineLazy(node.globals, 'console', () => builtin('console'));
  if (node === node.root) restoreSharedObjectsAfter(node);
  network.attach(node);
  node.loop.io(() => {
    given.prepare?.(program);
    const onMainModule = (mainModule: NodeJS.Module): void => void Object.assign(process, { mainModule });
    const { changedPaths } = volume.journal;
    const evaluation = runMain(node, { command, directory, builtin, onMainModule, source, changedPaths });
    if (evaluation !== undefined) lifecycle.awaitMain(evaluation);
  });
  return program;
}

/** A parent may restart a child that lacks an addon, so the node's own exit would never reveal the refusal. */
function reportSoftRefusal({ node, lifecycle }: Program): void {
  const { softRefusal, exitStatus, startedNs, loop, root } = node;
  if (softRefusal === undefined) return;
  const hasFailedToStart = /^exit code [1-9]/.test(exitStatus!) && loop.nowNs() - startedNs < nsPerSecond;
  if (hasFailedToStart || inspect(lifecycle.crash?.error).includes(softRefusal.message)) node.abort(softRefusal);
  else root.softRefusal ??= softRefusal;
}
