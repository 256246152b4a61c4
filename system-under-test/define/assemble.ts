/** Builds a `System` from a definition, whether it was written in TypeScript or compiled from YAML. */

import { parseDurationMs } from '../contract/duration.ts';
import type { Progress } from '../contract/health.ts';
import type { NodeProcesses } from '../contract/nodes.ts';
import type { System } from '../contract/system.ts';
import { compileAdmin } from './actions/admin.ts';
import { compileMembers } from './actions/members.ts';
import { compileApplication } from './application/application.ts';
import { Compiler } from './compiler.ts';
import type { Setting } from './defined-operation.ts';
import { compileProcesses, type Globals, withOptions } from './defined-processes.ts';
import { echoProbe, healthWithRoles } from './roles.ts';
import { hidingPasswords } from './services.ts';
import type { Source } from './source.ts';
import { type Definition, declaredTopology } from './validate-definition.ts';

/** The parts of a system that work through its clients, which are functions in TypeScript and requests in YAML. */
export type ClientParts = Pick<System, 'operations' | 'health'> &
  Partial<Omit<System, 'processes'>> & { readonly processes?: Partial<NodeProcesses> };

/** @throws the source's error for the first invalid role or template */
export function assemble(
  definition: Definition,
  source: Source,
  secrets: Readonly<Record<string, string>>,
  compileClients: (compiler: Compiler) => (setting: Setting, globals: Globals) => ClientParts,
): System {
  const { name, summary, options = {}, isolation, jobs, watch, compose, ssh, bootstrap, directory } = definition;
  // Roles come first, so that a misspelt dependency is not reported as an unknown name in a template.
  const declared = declaredTopology(definition, source);
  const compiler = new Compiler(source, [
    ...Object.keys(options).map((option) => `options.${option}`),
    ...Object.keys(secrets).map((secret) => `secrets.${secret}`),
  ]);
  const processesFor = compileProcesses(definition, declared, compiler);
  const clientsFor = compileClients(compiler);
  const applicationFor = compileApplication(definition, compiler);
  const membersFor = compileMembers(definition, compiler);
  const adminFor = compileAdmin(definition, declared, compiler);
  const requestTimeoutMs = parseDurationMs(definition.requestTimeout);
  const { reads, logErrors } = definition;
  const progress = progressOf(definition);
  const inFolder = directory === undefined ? {} : { folder: directory };

  function systemOf(setting: Setting): System {
    const globals = { options: setting.options, secrets };
    const { processes, topology } = processesFor(globals);
    const { processes: more, ...clients } = hidingPasswords(clientsFor(setting, globals), definition.roles, secrets);
    const redact = (text: string): string => system.redact?.(text) ?? text;
    const { operations, setUp, ...application } = applicationFor(globals, setting.scope, redact);
    const health = topology === undefined ? clients.health : healthWithRoles(clients.health, topology);
    const system: System = {
      ...{ name, summary, options, bugs: [] },
      ...clients,
      operations: { ...clients.operations, ...operations },
      ...application,
      ...(setUp && {
        async setUp(context) {
          await clients.setUp?.(context);
          await setUp(context);
        },
      }),
      ...(processes && { processes: { ...processes, ...more } }),
      health: { ...health, ...(progress && { progress }) },
      ...(topology && { topology, ...echoProbe }),
      ...(reads && { reads }),
      ...(logErrors && { logErrors }),
      ...(bootstrap && { bootstrap: withOptions(bootstrap, globals) }),
      ...(isolation && { isolation: typeof isolation === 'function' ? isolation(setting.options) : isolation }),
      ...(requestTimeoutMs !== undefined && { requestTimeoutMs }),
      ...(membersFor && { members: membersFor({ globals, redact }) }),
      ...(adminFor && { admin: adminFor({ globals, redact }) }),
      ...(definition.ownOperations?.delete !== undefined && { hasOwnDelete: true }),
      ...(jobs && { jobs }),
      ...(watch && { watch }),
      ...(compose && { compose: { ...compose, ...inFolder } }),
      ...(ssh && { ssh: { ...ssh, ...inFolder } }),
      placeOf: (field) => source.placeOf(field),
      describeField: (field) => source.describeField?.(field) ?? `'${field.join('.')}' (${source.placeOf(field)})`,
      configured: (given, scope = '') => systemOf({ options: { ...setting.options, ...given }, scope }),
    };
    return system;
  }

  const defaults = Object.entries(options).map(([option, declaration]) => [option, declaration.default]);
  return systemOf({ options: Object.fromEntries(defaults), scope: '' });
}

function progressOf({ progress }: Definition): Progress | undefined {
  if (progress === undefined) return undefined;
  const { within, needs } = progress;
  const withinMs = parseDurationMs(within);
  return { ...(needs && { needs }), ...(withinMs !== undefined && { withinMs: () => withinMs, isDeclared: true }) };
}
