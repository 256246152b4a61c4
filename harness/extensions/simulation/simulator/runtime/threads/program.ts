import type { Lifecycle } from '../builtins/lifecycle.ts';
import type { WriteStandardStream } from '../builtins/standard-streams.ts';
import { type NodeCommand, parseNodeCommand } from '../modules/node-command.ts';
import { Refusal } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';

/** How a process or a worker thread starts. */
export interface Launch {
  readonly command: NodeCommand;
  /** The working directory. */
  readonly directory: string;
  readonly write: WriteStandardStream;
  /** Runs instead of the command's script. */
  readonly source?: string | undefined;
  /** Runs in the new process, before its script. */
  prepare?(program: Program): void;
}

/** What runs in a process or a worker thread of a node. */
export interface Program extends Launch {
  readonly node: SimulatedProcess;
  readonly process: NodeJS.Process;
  readonly lifecycle: Lifecycle;
  /** `name` has no `node:` prefix. */
  builtin(name: string): unknown;
  /** Starts a program on the same disk and network. */
  start(child: SimulatedProcess, launch: Launch): Program;
}

interface ChildCommand {
  readonly script: string;
  readonly args: readonly unknown[];
  readonly execArgv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** The child's whole environment is in the result. With its parent's flags, it also loads TypeScript in the same way. */
export function commandOfChild(parent: Program, child: ChildCommand, directory: string): NodeCommand {
  const { script, execArgv, env } = child;
  const { command, node } = parent;
  const args = child.args.map(String);
  const environment = Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, `${value}`]])),
  );
  // The harness's own options never apply to a node.
  const options = env.NODE_OPTIONS === hostOptions ? undefined : env.NODE_OPTIONS;
  if (`${execArgv}` === `${command.execArgv}` && options === command.environment.NODE_OPTIONS)
    return { ...command, script, args, environment, directory };
  try {
    return parseNodeCommand(node.name, { arguments: [...execArgv, script, ...args], environment }, directory);
  } catch (error) {
    if (error instanceof Refusal) node.abort(error);
    throw error;
  }
}

const hostOptions = process.env.NODE_OPTIONS;
