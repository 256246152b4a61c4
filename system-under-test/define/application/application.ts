/** Builds the parts of a `System` from `setup`, `requests`, `invariants` and `races`. */
import type { RequestChoice } from '../../contract/application.ts';
import { fieldsIn } from '../../contract/json.ts';
import { type Operation, operationName, type Perform } from '../../contract/operation.ts';
import type { System } from '../../contract/system.ts';
import type { Compiler } from '../compiler.ts';
import { Redirects } from '../redirects.ts';
import { isApplication, type ValidApplication } from './fields.ts';
import { HttpSession } from './http-session.ts';
import { compileInvariant, type ReadableRoles } from './invariants.ts';
import { raceClient } from './race-client.ts';
import { compileRace } from './races.ts';
import { Redaction } from './redaction.ts';
import type { RunScope } from './request-template.ts';
import { type CompiledRequest, compileLoadRequest, LoadRequest } from './requests.ts';
import { Responses } from './responses.ts';
import { compileSetup } from './setup.ts';
import { SharedBodies } from './shared-bodies.ts';

type Roles = Readonly<Record<string, { readonly service?: string | undefined; readonly mock?: object | undefined }>>;

type ApplicationParts = Pick<System, 'operations' | 'application' | 'races' | 'raceClient' | 'setUp'>;

const reservedNames = 'options secrets cookies client rows status headers body calls responses unknown'.split(' ');

/** Compiles once. The result creates the state of a run. @throws the source's error */
export function compileApplication(
  definition: ValidApplication & { readonly roles?: Roles | undefined },
  compiler: Compiler,
): (globals: RunScope['globals'], prefix: string, redact: (text: string) => string) => ApplicationParts {
  const { setup, requests = {}, invariants = {}, races, headers, roles = {} } = definition;
  const names = { setup: setup.flatMap(({ name }) => name ?? []), requests: Object.keys(requests), headers };
  requireDistinctNames(definition, compiler);
  for (const [name, race] of Object.entries(races ?? {})) requireDistinctNames(race, compiler, ['races', name]);
  if (names.requests.length === 0 && (definition.requests ?? (races ? undefined : definition.invariants)) !== undefined)
    throw compiler.error(
      [definition.requests ? 'requests' : 'invariants'],
      "expected at least one entry in 'requests'",
    );
  const setUp = compileSetup(compiler, definition);
  const compiledRequests = Object.entries(requests).map(([name, given]) =>
    compileLoadRequest(compiler, name, given, names),
  );
  requireNoCycle(compiledRequests, compiler);
  const compiledInvariants = Object.entries(invariants).map(([name, given]) =>
    compileInvariant(compiler, name, given, names, readableRoles(roles)),
  );
  const keepsResponses = compiledInvariants.some(({ mayReadResponses }) => mayReadResponses);
  const reads = compiledRequests.filter(({ name, needs }) => {
    const given = requests[name]!;
    return needs.length === 0 && 'method' in given && given.method === 'GET';
  });
  const shared = { definition, names, setUp, reads, invariants: compiledInvariants, bodies: new SharedBodies() };
  const compiledRaces = Object.entries(races ?? {}).map(([name, given]) => compileRace(compiler, name, given, shared));

  return (globals, prefix, redact) => {
    const newScope = (): RunScope => ({
      globals,
      prefix,
      session: new HttpSession(),
      redaction: new Redaction(redact),
      responses: new Responses(names.requests, keepsResponses),
    });
    const scope = newScope();
    const load = new Map(compiledRequests.map((request) => [request.name, new LoadRequest(request, scope)]));
    const operations = Array.from(load, ([f, request]): [string, Perform] => [
      operationName({ f, object: 'request' }),
      (operation, { http }) => request.perform(choiceOf(operation), http),
    ]);
    return {
      operations: Object.fromEntries(operations),
      ...(setup.length > 0 && {
        setUp: (context) =>
          setUp(scope, isApplication(definition) ? context.http : (request) => new Redirects(context).send(request)),
      }),
      ...(races && { races: compiledRaces.map((inRun) => inRun(newScope)) }),
      raceClient: () => raceClient(shared, compiledRequests, newScope),
      ...(load.size > 0 && {
        application: {
          requests: compiledRequests,
          invariants: compiledInvariants.map(({ inRun }) => inRun(scope)),
          redactor: scope.redaction,
          prepare: (operation) => load.get(operation.f)?.prepare(choiceOf(operation)) ?? Promise.resolve({}),
          misconfiguredRequest: () => Array.from(load.values(), ({ mistake }) => mistake).find(Boolean),
        },
      }),
    };
  };
}

const choiceOf = ({ value }: Operation): RequestChoice => ({ seed: 0, ...fieldsIn(value) });

function readableRoles(roles: Roles): ReadableRoles {
  const withService = (services: readonly unknown[]): string[] =>
    Object.keys(roles).filter((name) => services.includes(roles[name]!.service));
  return {
    sql: withService(['postgres', 'mysql', 'mariadb']),
    redis: withService(['redis', 'valkey']),
    mock: Object.keys(roles).filter((name) => roles[name]!.mock !== undefined),
    routes: Object.values(roles).flatMap(({ mock }) => Object.keys(mock ?? {})),
  };
}

function requireDistinctNames(
  { setup, requests = {} }: Pick<ValidApplication, 'setup' | 'requests'>,
  compiler: Compiler,
  parent: readonly string[] = [],
): void {
  const seen = new Set<string>();
  const named = [
    ...setup.flatMap(({ name }, at) => (name === undefined ? [] : [{ name, field: [...parent, 'setup', at, 'name'] }])),
    ...Object.keys(requests).map((name) => ({ name, field: ['requests', name] })),
  ];
  for (const { name, field } of named) {
    if (reservedNames.includes(name))
      throw compiler.error(field, `'${name}' has another meaning in expressions; choose another name`);
    if (seen.has(name)) throw compiler.error(field, `a request of the setup already has the name '${name}'`);
    seen.add(name);
  }
}

/** No request of a cycle could be the first. */
function requireNoCycle(requests: readonly CompiledRequest[], compiler: Compiler): void {
  let waiting = requests;
  while (waiting.length > 0) {
    const names = waiting.map(({ name }) => name);
    waiting = waiting.filter(({ needs }) => needs.some((name) => names.includes(name)));
    if (waiting.length === names.length)
      throw compiler.error(
        ['requests', names[0]!],
        `${names.join(', ')} can never be sent: each needs an earlier response of another`,
      );
  }
}
