import type { NodeClocks } from '../../contract/clocks-and-disks.ts';
import { defined } from '../../contract/defined.ts';
import { parseDurationMs } from '../../contract/duration.ts';
import type { External, HookName } from '../../contract/external.ts';
import type { Health } from '../../contract/health.ts';
import { fieldsIn, type Json } from '../../contract/json.ts';
import { assumedLeases } from '../../contract/leases.ts';
import { NoResponse, type OperationContext, OperationError, type Perform } from '../../contract/operation.ts';
import type { ClientClock, System } from '../../contract/system.ts';
import { perform as performOverApi } from '../../kit/client/api-client.ts';
import { replicaHealth } from '../../kit/client/consensus-health.ts';
import { httpProbe } from '../../kit/client/http-probe.ts';
import { assemble, type ClientParts } from '../assemble.ts';
import { type ClientDefinition, clientSide } from '../client-side.ts';
import { type Context, MissingValueError, responseVariables } from '../compiler.ts';
import type { Setting } from '../defined-operation.ts';
import { describeResponse, excerpt } from '../excerpt.ts';
import { type OperationName, parseResult } from '../operation-forms.ts';
import type { Redact } from '../redact-operations.ts';
import { Redirects } from '../redirects.ts';
import { scoped, unscoped } from '../scoped.ts';
import { unwrappingSiblings } from '../siblings.ts';
import { loadFieldsOf, type SystemFields } from '../system-fields.ts';
import type { Definition } from '../validate-definition.ts';
import { type CompiledFile, compileFile, readsVersions } from './compiled-file.ts';
import { type SystemFile, systemFileSchema, usesRunSecret } from './format.ts';
import { customSignature, HttpOperation, signatureOf } from './http-operation.ts';
import { httpWatch } from './http-watch.ts';
import type { LocatedYaml } from './located-yaml.ts';
import { NumericStrings } from './numeric-strings.ts';
import { type VersionedPerform, Versions } from './versions.ts';

export interface SystemFileContext {
  readonly added: readonly SystemFields[];
  /** The absolute path of the file's directory. */
  readonly folder: string;
  /** The value of an environment variable. */
  readonly secretOf: (name: string) => string | undefined;
  /** The value of `secrets.run`. */
  readonly runSecret: string;
  /** Reads a file by its path relative to that directory. */
  readonly textOf: (path: string) => string;
  /** Creates the client definition for a client program. */
  readonly clientsOf: (program: ClientProgram) => ClientDefinition<unknown>;
}

export interface ClientProgram {
  readonly command: () => Promise<readonly string[]>;
  readonly operations: readonly OperationName[];
  readonly directory: string;
}

/**
 * Builds a system from a system file.
 * @throws FileError for the first error in the file, or for a secret that is not set
 */
export function yamlSystem(yaml: LocatedYaml, fileContext: SystemFileContext): System {
  const { added, folder, secretOf, runSecret, textOf, clientsOf } = fileContext;
  const declared = yaml.as(systemFileSchema(added));
  if (declared.clients !== undefined) rejectHttpFields(yaml, loadFieldsOf(added));
  if (declared.sign !== undefined) rejectUnsignedFields(yaml, declared, loadFieldsOf(added));
  const secrets = Object.fromEntries(
    declared.secrets.map((name, at) => {
      const value = secretOf(name);
      if (value === undefined || value === '')
        throw yaml.error(['secrets', at], `set the environment variable ${name}, which holds a secret`);
      return [name, value];
    }),
  );
  if (usesRunSecret(declared)) secrets.run = runSecret;
  const file = { declared, folder, secrets, clientsOf };
  const surroundings = { added, secrets, textOf, sign: declared.sign, clientsReadClock: clientsReadClock(declared) };
  return assemble(definitionOf(yaml, declared, folder), yaml, surroundings, (compiler) => {
    const compiled = compileFile(yaml, declared, compiler);
    return (setting, globals, redact) => partsOf({ ...file, compiled }, setting, globals, redact);
  });
}

/** JSONata reads the clock only through these two functions. */
function clientsReadClock(declared: SystemFile): ClientClock['isRead'] {
  if (/\$(millis|now)\b/.test(JSON.stringify(declared))) return 'yes';
  return declared.clients === undefined ? undefined : 'unknown';
}

/** Fields with the same name and meaning as in TypeScript pass through. @throws FileError */
function definitionOf(yaml: LocatedYaml, declared: SystemFile, directory: string): Definition {
  const { roles } = declared;
  const misplaced = (['install', 'readyWithin'] as const).find((name) => declared[name] !== undefined);
  if (roles === undefined && misplaced !== undefined)
    throw yaml.error([misplaced], `this field needs 'roles'; without roles, use 'start.${misplaced}'`);
  if (roles && declared.clock)
    throw yaml.error(['clock'], "this field cannot be combined with 'roles'; remove one of the two");
  const { install = '', readyWithin } = declared;
  return {
    ...declared,
    leases: declared.leases ?? assumedLeases(declared.operations, declared.clients?.operations),
    directory,
    install,
    ...(readyWithin && { readyWithinMs: parseDurationMs(readyWithin) }),
  } as Definition;
}

interface LoadedFile {
  readonly declared: SystemFile;
  readonly compiled: CompiledFile;
  readonly folder: string;
  readonly secrets: Readonly<Record<string, string>>;
  readonly clientsOf: SystemFileContext['clientsOf'];
}

const httpOnlyFields = ['answers', 'serves', 'operations', 'ownOperations'];

/** @throws FileError */
function rejectHttpFields(yaml: LocatedYaml, loadFields: readonly string[]): void {
  const given = [...loadFields, ...httpOnlyFields].find((name) => Object.hasOwn(yaml.content as object, name));
  if (given !== undefined)
    throw yaml.error(
      [given],
      "this field defines operations over HTTP and cannot be combined with 'clients'; remove one of the two",
    );
}

/** @throws FileError */
function rejectUnsignedFields(yaml: LocatedYaml, { operations }: SystemFile, loadFields: readonly string[]): void {
  const given = [...loadFields, 'serves'].find((name) => Object.hasOwn(yaml.content as object, name));
  const field = given === undefined ? operations['feed-watch'] && ['operations', 'feed-watch'] : [given];
  if (field !== undefined) throw yaml.error(field, "these requests cannot be signed; remove this field or 'sign'");
}

function partsOf(file: LoadedFile, setting: Setting, globals: Context, redact: Redact): ClientParts {
  const { declared, compiled } = file;
  const { clock } = compiled;
  return {
    ...clientsIn(file, setting, globals),
    ...(declared.external === undefined ? {} : { external: externalOf(file, declared.external.urls, globals) }),
    ...(clock === undefined ? {} : { clocks: clocksOf(clock, globals, redact) }),
    ...(declared.reusesVersions && { reusesVersions: true }),
    linkProbe(nonce) {
      const { probe } = declared;
      if (probe !== undefined) return { request: probe.send, reply: probe.expect };
      const reply = declared.clients === undefined ? 'HTTP/1.' : '';
      return { request: httpProbe(nonce), reply };
    },
    ...(usesRunSecret(declared) ? { runSecret: file.secrets.run! } : {}),
    redact,
  };
}

function clientsIn(
  file: LoadedFile,
  setting: Setting,
  globals: Context,
): Pick<System, 'operations' | 'health' | 'connections'> {
  const { declared, compiled, folder: directory, clientsOf } = file;
  const { clients } = compiled;
  if (clients === undefined)
    return { operations: operationsOf(file, setting, globals), health: healthOf(file, globals) };
  const command = async () =>
    ((await clients(globals)) as readonly Json[])
      .flat()
      .filter((word) => word !== null)
      .map(String);
  const ofProgram = clientSide(
    clientsOf({
      command,
      operations: defined(declared.clients, 'a system with client programs declares them').operations,
      directory,
    }),
    setting,
  ) as System;
  return declared.status === undefined ? ofProgram : { ...ofProgram, health: healthOf(file, globals) };
}

function operationsOf({ declared, compiled }: LoadedFile, { scope }: Setting, globals: Context) {
  const texts = new NumericStrings();
  const all = [
    ...Array.from(compiled.operations, ([name, steps]) => [name, steps, signatureOf(name)] as const),
    ...Array.from(compiled.ownOperations, ([name, steps]) => [name, steps, customSignature] as const),
  ];
  const plain = all.map(([name, steps, meaning]) => {
    const bound = new HttpOperation(meaning, steps, globals, texts);
    const perform: VersionedPerform = async (operation, context, more) =>
      unscoped(await bound.perform(operation, scoped(operation, scope), context, more), operation, scope);
    // A version belongs to the value, and not to a list of one sibling.
    return [name, name === 'read' && declared.writes === 'siblings' ? unwrappingSiblings(perform) : perform] as const;
  });
  const read = new Map(plain).get('read');
  const versions = read && readsVersions(declared) ? new Versions(read) : undefined;
  const own = plain.map(([name, perform]) => [name, versions?.wrap(name, perform) ?? perform] as const);
  const served = declared.serves.map((name) => {
    const perform: Perform = async (operation, context) => {
      const headers = await compiled.headers(globals);
      // The shared client decodes only the fields that the reference systems return.
      let returned: Json | undefined;
      const redirects = new Redirects(context);
      const http: OperationContext['http'] = async (request) => {
        const response = await redirects.send(request);
        returned = fieldsIn(response.body).value;
        return response;
      };
      const seen = await performOverApi(scoped(operation, scope), { ...context, http }, headers).catch(
        (error: OperationError) => {
          if (!redirects.wasFollowed) throw error;
          const didNotHappen = error.didNotHappen && !(error instanceof NoResponse || redirects.mayHaveHappened);
          throw new OperationError(redirects.describe(error.message), { ...error, didNotHappen, cause: error });
        },
      );
      return parseResult(name, operation, returned ?? null) ?? seen;
    };
    return [name, perform] as const;
  });
  const watch = compiled.watch && { 'feed-watch': httpWatch(compiled.watch, globals, scope) };
  return { ...Object.fromEntries([...served, ...own]), ...watch };
}

function healthOf({ declared, compiled }: LoadedFile, globals: Context): Health {
  const knowsLeaders = declared.status?.leads !== undefined;
  const { request, read } = compiled.status;
  return {
    async status(context) {
      const variables = { node: context.node, ...globals };
      const built = await request(variables).catch((error: unknown) => {
        if (!(error instanceof MissingValueError)) throw error;
        // A header may need a secret that no step has saved yet.
        throw new NoResponse(error.message, { notSent: true, didNotHappen: true, detail: error.message });
      });
      return read(context.node, await context.http(built), globals);
    },
    ...replicaHealth,
    ...(knowsLeaders ? { hasLeader: true } : {}),
    ...(declared.status?.onlyLeaderServes ? { servedBy: 'leader' } : {}),
  };
}

const externalOf = ({ compiled, folder }: LoadedFile, urls: readonly string[], globals: Context): External => ({
  urls,
  folder,
  hooks: Object.keys(compiled.hooks) as HookName[],
  hook: async (name, about) =>
    String(await defined(compiled.hooks[name], 'only declared hooks are called')({ ...about, ...globals })),
});

const clocksOf = (
  { request, milliseconds }: NonNullable<CompiledFile['clock']>,
  globals: Context,
  redact: Redact,
): NodeClocks => ({
  async read({ http }) {
    const response = await http(await request(globals));
    const given = await milliseconds({ ...responseVariables(response), ...globals });
    if (typeof given === 'number') return { wallMs: given };
    throw new Error(`expected the time as a number, got ${excerpt(given)} from ${describeResponse(response, redact)}`);
  },
});
