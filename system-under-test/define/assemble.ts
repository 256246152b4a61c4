/** Builds a `System` from a definition, whether it was written in TypeScript or compiled from YAML. */

import { defined } from '../contract/defined.ts';
import { parseDurationMs } from '../contract/duration.ts';
import type { Progress } from '../contract/health.ts';
import type { Signing } from '../contract/http.ts';
import { withUnknowns } from '../contract/leases.ts';
import type { StartSteps } from '../contract/start-steps.ts';
import { areConvergent, type ClientClock, type System } from '../contract/system.ts';
import { compileAdmin } from './actions/admin.ts';
import { compileMembers } from './actions/members.ts';
import { compileStartSteps, hasStartSteps, savedSecretNames } from './actions/start-steps.ts';
import { Compiler } from './compiler.ts';
import type { Setting } from './defined-operation.ts';
import { compileProcesses, type Globals, withStartSettings } from './defined-processes.ts';
import { requireIdentified } from './identified-operations.ts';
import { withQuietRelease } from './quiet-release.ts';
import { type Redact, redactOperations } from './redact-operations.ts';
import { echoProbe, healthWithRoles } from './roles.ts';
import { RunSecrets } from './run-secrets.ts';
import { hidingPasswords } from './services.ts';
import { compileSetup, newScope, requireDistinctNames, withSetup } from './setup/setup.ts';
import { unwrappingSiblings } from './siblings.ts';
import type { Source } from './source.ts';
import { hasLoad, type SystemFields } from './system-fields.ts';
import { type Definition, declaredTopology } from './validate-definition.ts';

/** The parts of a system that work through its clients, which are functions in TypeScript and requests in YAML. */
export type ClientParts = Pick<System, 'operations' | 'health'> & Partial<Omit<System, 'processes'>>;

/** What a definition takes from its surroundings. */
export interface Surroundings {
  readonly added: readonly SystemFields[];
  readonly secrets: Readonly<Record<string, string>>;
  /** Templates of the credentials that sign every request. */
  readonly sign?: Signing | undefined;
  readonly clientsReadClock?: ClientClock['isRead'];
  /** Reads a file by its path relative to the definition's directory. */
  readonly textOf: (path: string) => string;
}

/** @throws the source's error for the first invalid role or template */
export function assemble(
  given: Definition,
  source: Source,
  { added, secrets: givenSecrets, textOf, sign, clientsReadClock }: Surroundings,
  compileClients: (compiler: Compiler) => (setting: Setting, globals: Globals, redact: Redact) => ClientParts,
): System {
  const definition = { ...withStartSettings(given), hasLoad: hasLoad(given, added) };
  const {
    name,
    summary,
    options = {},
    isolation,
    jobs,
    watch,
    listings,
    requestIds,
    compose,
    ssh,
    directory,
  } = definition;
  // Roles come first, so that a misspelt dependency is not reported as an unknown name in a template.
  const declared = declaredTopology(definition, source);
  const compilerWith = (secrets: readonly string[]): Compiler =>
    new Compiler(
      source,
      [...Object.keys(options).map((option) => `options.${option}`), ...secrets.map((secret) => `secrets.${secret}`)],
      sign,
    );
  const beforeSteps = compilerWith(Object.keys(givenSecrets));
  const compiler = compilerWith([...Object.keys(givenSecrets), ...savedSecretNames(definition)]);
  const processesFor = compileProcesses(definition, declared, beforeSteps);
  // Steps use the top-level headers too, but an error in those should be reported at the headers.
  const clientsFor = compileClients(compiler);
  const stepsFor = compileStartSteps(definition, declared?.roles.map((role) => role.name) ?? [], beforeSteps);
  const hasSteps = hasStartSteps(definition);
  const tls = tlsOf(definition, source, textOf);
  requireDistinctNames({ setup: definition.setup }, compiler);
  const setUp = compileSetup(compiler, definition);
  const addedFor = added.map((fields) => fields.compile(definition, compiler, setUp));
  const membersFor = compileMembers(definition, compiler);
  const adminFor = compileAdmin(definition, declared, compiler);
  const requestTimeoutMs = parseDurationMs(definition.requestTimeout);
  const leases = withUnknowns(definition.leases, definition.operations);
  const { writes, logErrors, logEvents, allowDoubts, excludeFaults = [], ownOperations = {} } = definition;
  const { reads = areConvergent(writes) ? 'eventual' : undefined } = definition;
  if (areConvergent(writes) && reads !== 'eventual')
    throw source.error(['reads'], `expected eventual, which 'writes: ${writes}' implies, got ${reads}`);
  const knownLimits = excludeFaults.map((fault) => ({
    faults: [fault],
    why: `The system does not claim to survive '${fault}'.`,
    source: source.placeOf(['excludeFaults']),
  }));
  const progress = progressOf(definition);
  const inFolder = directory === undefined ? {} : { folder: directory };

  function systemOf(setting: Setting): System {
    const secrets = new RunSecrets(givenSecrets);
    const globals = { options: setting.options, secrets: secrets.values };
    const redact = (text: string): string => system.redact?.(text) ?? text;
    const stepsOf = (role?: string): StartSteps =>
      defined(stepsFor.get(role), 'the start steps of every role are compiled')({ globals, redact, secrets });
    const { processes, topology: roles } = processesFor(globals);
    const topology = roles && { ...roles, roles: roles.roles.map((role) => ({ ...role, ...stepsOf(role.name) })) };
    const own = clientsFor({ ...setting, secrets: secrets.values }, globals, secrets.redact);
    requireIdentified(requestIds, Object.keys(own.operations), source);
    const hasSecrets = hasSteps || Object.keys(givenSecrets).length > 0;
    const hiding = hasSecrets && {
      operations: redactOperations(own.operations, secrets.redact),
      redact: secrets.redact,
    };
    const clients = hidingPasswords({ ...own, ...hiding }, definition.roles, givenSecrets);
    const { read } = clients.operations;
    const emptyScope = () => newScope(globals, setting.scope, redact);
    const scope = emptyScope();
    const parts: Partial<System> = Object.assign({}, ...addedFor.map((partsFor) => partsFor(scope, emptyScope)));
    const health = topology === undefined ? clients.health : healthWithRoles(clients.health, topology);
    const system: System = {
      name,
      summary,
      options,
      bugs: [],
      ...clients,
      ...parts,
      operations: {
        ...withQuietRelease(clients.operations, leases),
        ...(writes === 'siblings' && read && { read: unwrappingSiblings(read) }),
        ...parts.operations,
      },
      ...withSetup(clients.setUp, definition, setUp, scope),
      ...(processes && { processes }),
      health: { ...health, ...(progress && { progress }) },
      ...(topology && { topology, ...echoProbe }),
      ...(reads && { reads }),
      ...(writes && { writes }),
      logPatterns: { errors: logErrors, events: logEvents },
      ...(allowDoubts && { allowDoubts }),
      ...(knownLimits.length > 0 && { knownLimits }),
      ...(definition.includeFaults && { includedFaults: definition.includeFaults }),
      guard: {
        isEnabled: definition.guard,
        allowedServers: definition.allowServers,
        allowedWrites: definition.allowWrites,
      },
      ...stepsOf(),
      ...(hasSteps && { savedSecrets: secrets }),
      ...tls,
      ...(isolation && { isolation: typeof isolation === 'function' ? isolation(setting.options) : isolation }),
      ...(requestTimeoutMs !== undefined && { requestTimeoutMs }),
      ...(membersFor && { members: membersFor({ globals, redact }) }),
      ...(adminFor && { admin: adminFor({ globals, redact }) }),
      clientClock: { isRead: clientsReadClock, isSigned: sign !== undefined },
      ownOperationNames: Object.keys(ownOperations),
      ...(leases && { leases }),
      guarantees: { listings, jobs, watch },
      ...(requestIds && { requestIds }),
      ...(compose && { compose: { ...compose, ...inFolder } }),
      ...(ssh && { ssh: { ...ssh, ...inFolder } }),
      source: {
        placeOf: (field) => source.placeOf(field),
        describeField: (field) => source.describeField?.(field) ?? `'${field.join('.')}' (${source.placeOf(field)})`,
      },
      configured: (given, scope = '') => systemOf({ options: { ...setting.options, ...given }, scope }),
    };
    return system;
  }

  const defaults = Object.entries(options).map(([option, declaration]) => [option, declaration.default]);
  return systemOf({ options: Object.fromEntries(defaults), scope: '' });
}

function tlsOf(
  { tls }: Definition,
  source: Source,
  textOf: Surroundings['textOf'],
): Pick<System, 'tls' | 'generatedTls'> {
  if (tls === undefined) return {};
  const { generate, names = [], ...paths } = tls;
  if (generate !== undefined) return { generatedTls: { names, forClients: generate === true } };
  const texts = Object.entries(paths).map(([name, path]) => {
    try {
      return [name, textOf(path!)];
    } catch (error) {
      throw source.error(['tls', name], (error as Error).message, { cause: error });
    }
  });
  return { tls: Object.fromEntries(texts) };
}

function progressOf({ progress }: Definition): Progress | undefined {
  if (progress === undefined) return undefined;
  const { within, needs } = progress;
  const withinMs = parseDurationMs(within);
  return { ...(needs && { needs }), ...(withinMs !== undefined && { withinMs: () => withinMs, isDeclared: true }) };
}
