/** Builds the parts of a `System` from the fields `requests`, `invariants` and `races`, in YAML or TypeScript. */

import type { RequestChoice } from '../../../../system-under-test/contract/application.ts';
import { parseDurationMs } from '../../../../system-under-test/contract/duration.ts';
import { fieldsIn } from '../../../../system-under-test/contract/json.ts';
import { type Operation, operationName, type Perform } from '../../../../system-under-test/contract/operation.ts';
import type { Compiler } from '../../../../system-under-test/define/compiler.ts';
import { Responses } from '../../../../system-under-test/define/setup/responses.ts';
import { requireDistinctNames, type SetUp } from '../../../../system-under-test/define/setup/setup.ts';
import { SharedBodies } from '../../../../system-under-test/define/setup/shared-bodies.ts';
import type { SystemFields } from '../../../../system-under-test/define/system-fields.ts';
import { compileRace } from './compile-race.ts';
import { applicationFields, applicationFieldsWithFunctions, type ValidApplication } from './fields.ts';
import { compileInvariant, type ReadableRoles } from './invariants.ts';
import type { Racing } from './race.ts';
import { raceClient } from './race-client.ts';
import { type CompiledRequest, compileLoadRequest, LoadRequest } from './requests.ts';

type Roles = Readonly<Record<string, { readonly service?: string | undefined; readonly mock?: object | undefined }>>;

type Application = ValidApplication & { readonly roles?: Roles; readonly silence?: string };

export const applications: SystemFields = {
  inFile: applicationFields,
  inCode: applicationFieldsWithFunctions,
  loadFields: ['requests', 'races'],
  // The core has validated the fields with one of these schemas.
  compile: (definition, compiler, setUp) => compile(definition as unknown as Application, compiler, setUp),
};

function compile(definition: Application, compiler: Compiler, setUp: SetUp): ReturnType<SystemFields['compile']> {
  const { setup, requests = {}, invariants = {}, races, headers, roles = {} } = definition;
  const names = { setup: setup.flatMap(({ name }) => name ?? []), requests: Object.keys(requests), headers };
  requireDistinctNames(definition, compiler);
  for (const [name, race] of Object.entries(races ?? {})) requireDistinctNames(race, compiler, ['races', name]);
  if (names.requests.length === 0 && (definition.requests ?? (races ? undefined : definition.invariants)) !== undefined)
    throw compiler.error(
      [definition.requests ? 'requests' : 'invariants'],
      "expected at least one entry in 'requests'",
    );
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

  return (ofSetup, emptyScope) => {
    const newScope = () => ({ ...emptyScope(), responses: new Responses(names.requests, keepsResponses) });
    const scope = { ...ofSetup, responses: new Responses(names.requests, keepsResponses, ofSetup.responses.setup) };
    const racing: Racing = {
      declared: compiledRaces.map((inRun) => inRun(newScope)),
      silenceMs: parseDurationMs(definition.silence),
      createClient: () => raceClient(shared, compiledRequests, newScope),
    };
    const load = new Map(compiledRequests.map((request) => [request.name, new LoadRequest(request, scope)]));
    const operations = Array.from(load, ([f, request]): [string, Perform] => [
      operationName({ f, object: 'request' }),
      (operation, { http }) => request.perform(choiceOf(operation), http),
    ]);
    return {
      operations: Object.fromEntries(operations),
      racing,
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
