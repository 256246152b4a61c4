/** Recognizes the roles that start a database server. Only the servers that are tested in lockstep are accepted. */
import { resolve } from 'node:path';
import type { Command, NodeLaunch } from '../../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import type { Role } from '../../../../../system-under-test/contract/topology.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import { findServer, installHint } from '../../../../environments/services/server-command.ts';
import { hostFiles } from '../runtime/modules/files.ts';
import { Refusal } from '../runtime/refusal.ts';

export interface ServerCommand {
  readonly protocol: 'postgres' | 'redis';
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The working directory. */
  readonly directory: string;
  /** As the command has it. A scratch directory replaces it. */
  readonly dataDirectory: string;
  readonly port: number;
  readonly user: string | undefined;
}

const programs = '(postgres|redis-server|valkey-server)';
const asProgram = new RegExp(`(?:^|/)${programs}$`);
const inScript = new RegExp(String.raw`(?:^|\bexec|&&|;)\s*["']?(?:[^\s=:]*/)?${programs}["']?(?:\s|$)`, 'm');

/** @throws Refusal if the role is a service that cannot run in lockstep */
export function requireSimulable(system: System, { name, service, endpoint }: Role): void {
  const refuse = (what: string, advice?: string): never => {
    throw new Refusal(`role '${name}'`, what, system.source?.placeOf(['roles', name]) ?? '', advice);
  };
  if (endpoint !== undefined)
    refuse('is a service outside the cluster', service ? "remove its 'url'" : "replace its 'address' with a 'mock'");
  if (service === undefined) return;
  const server = servers[service.kind];
  if (service.kind === 'mysql') refuse('is a MySQL server, whose threads cannot be scheduled');
  if (service.image !== undefined) refuse('runs in a container', "remove its 'image'");
  if (findServer(server) === undefined) refuse(`needs an installed ${server.title}`, `run ${installHint(server)}`);
}

function serverNameIn([program = '', ...args]: readonly string[], directory: string): string | undefined {
  const isShell = /(^|\/)(ba|da)?sh$/.test(program);
  if (!isShell && !program.endsWith('.sh')) return asProgram.exec(program)?.[1];
  const script = isShell ? (args.find((word) => !word.startsWith('-')) ?? '') : program;
  const file = resolve(directory, script);
  return inScript.exec(hostFiles.kindOf(file) === 'file' ? hostFiles.read(file) : script)?.[1];
}

/** Undefined if the command starts something else. */
export function serverCommandOf(
  role: Role | undefined,
  { program = 'node', arguments: args, environment = {} }: Command,
  { id, dataDirectory, clientPort: port }: NodeLaunch,
  directory: string,
): ServerCommand | undefined {
  const words = [program, ...args];
  const name = role?.service?.kind ?? serverNameIn(words, directory);
  if (name === undefined) return undefined;
  // These threads spin instead of waiting.
  if (/\bio-threads\s+(?!1\b)\d/.test(words.join(' ')))
    throw new Refusal(id, 'serves connections in threads (io-threads)', '', 'remove that setting');
  const protocol = name === 'postgres' ? name : 'redis';
  return { protocol, words, environment, directory, dataDirectory, port, user: role?.user };
}
