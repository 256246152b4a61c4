/** Finds the code that sends each statement, with hooks in the application that are dormant unless their log exists. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command, NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import type { Exchange } from '../../databases/statements/exchange.ts';
import { preloadVariables } from '../../processes/preload/preload.ts';
import { shapeOf } from '../traffic/step.ts';
import { type Arrival, matchCalls } from './calls.ts';
import { locations } from './locations.ts';
import { Project } from './project.ts';
import { atReturn } from './returned-query.ts';

export const hooks = { node: 'harness/race/hooks/node.cjs', python: 'harness/race/hooks/python.py' };
const startsNodeOrPython = /(^|[\s/])(node|npm|npx|pnpm|yarn|tsx|python[\d.]*|uv|gunicorn|uvicorn|flask|celery)(\s|$)/;
/** Libraries send these on their own, so the nearest line of the user's would often be unrelated. */
const transactionControl = /^\s*(begin|start|commit|rollback|savepoint|release|multi|exec|set transaction)\b/i;
const unhooked = { whyNoSource: 'whose driver is unsupported, bundled, or started without the hook' };

export class SourceLines {
  /** The system to start. Its local processes load the hooks. */
  readonly system: System;
  readonly #directory = join(tmpdir(), `faultline-calls-${randomUUID()}`);
  /** By node that was started with the hooks. */
  readonly #commands = new Map<string, string>();
  /** By node, during a trace. */
  readonly #arrivals = new Map<string, Arrival[]>();

  constructor(system: System) {
    const { processes } = system;
    const command = async (launch: NodeLaunch): Promise<Command> =>
      this.#withHooks(launch.id, await processes!.command(launch));
    const isOn = processes !== undefined && process.env.FAULTLINE_SOURCE_LINES !== 'off';
    this.system = isOn ? { ...system, processes: { ...processes, command } } : system;
  }

  /** Whether an execution is worth repeating only for its lines. */
  get expectsLines(): boolean {
    return [...this.#commands.values()].some((command) => startsNodeOrPython.test(command));
  }

  /** Evidence that is built from this execution afterwards has source lines. */
  async trace<Result>(execute: () => Promise<Result>): Promise<Result> {
    if (this.#commands.size === 0) return execute();
    // The logs have the values of statements, unredacted.
    mkdirSync(this.#directory, { mode: 0o700 });
    try {
      for (const node of this.#commands.keys()) {
        writeFileSync(this.#logOf(node), '');
        this.#arrivals.set(node, []);
      }
      const result = await execute();
      this.#locate();
      return result;
    } finally {
      this.#arrivals.clear();
      rmSync(this.#directory, { recursive: true, force: true, maxRetries: 3 });
    }
  }

  onExchange({ connection: { link, protocol }, statements }: Exchange): void {
    const arrivals = this.#arrivals.get(link.from);
    if (arrivals === undefined || protocol === 'http') return;
    const loggedBytes = statSync(this.#logOf(link.from)).size;
    for (const statement of statements)
      if (!transactionControl.test(statement.text)) arrivals.push({ statement, loggedBytes });
  }

  #locate(): void {
    const project = new Project(this.system.processes!.folder ?? '.');
    for (const [node, arrivals] of this.#arrivals) {
      const origins = matchCalls(readFileSync(this.#logOf(node)), arrivals);
      for (const [statement, origin] of origins) origins.set(statement, atReturn(origin));
      const all = Array.from(origins, ([statement, origin]) => ({
        statement,
        origin,
        shape: shapeOf(statement, 'postgres'),
      }));
      const isHooked = all.length > 0 || startsNodeOrPython.test(this.#commands.get(node)!);
      for (const { statement } of isHooked ? arrivals : []) locations.set(statement, unhooked);
      for (const { statement, origin, shape } of all) {
        const others = all.filter((other) => other.shape !== shape).map((other) => other.origin);
        locations.set(statement, project.locate(origin, others));
      }
    }
  }

  #withHooks(node: string, command: Command): Command {
    const { topology, processes } = this.system;
    const role = roleOf(topology, node);
    if (role === undefined || (role.service ?? role.recordedCalls) !== undefined) return command;
    const { program = 'node', environment } = command;
    const words = [program, ...command.arguments];
    this.#commands.set(node, words.join(' '));
    const variables = preloadVariables(hooks, { words, environment, directory: processes!.folder });
    return { ...command, environment: { ...environment, ...variables, FAULTLINE_CALL_LOG: this.#logOf(node) } };
  }

  #logOf(node: string): string {
    return join(this.#directory, node);
  }
}
