/** Evaluates one invariant: reads the state, and judges it. */
import type { Invariant, Observation, StateReaders } from '../../../../system-under-test/contract/application.ts';
import { parseDurationMs } from '../../../../system-under-test/contract/duration.ts';
import { brief, type Json } from '../../../../system-under-test/contract/json.ts';
import {
  type Compiler,
  type Context,
  type Program,
  responseNames,
} from '../../../../system-under-test/define/compiler.ts';
import type { AppRequest, AppResponse, InvariantTools } from '../../../../system-under-test/define/setup/definition.ts';
import { randomValues } from '../../../../system-under-test/define/setup/random-values.ts';
import {
  baseContext,
  compileRequest,
  type Names,
  type RunScope,
} from '../../../../system-under-test/define/setup/request-template.ts';
import type { Field } from '../../../../system-under-test/define/source.ts';
import { userCall } from '../../../../system-under-test/define/uncaught-errors.ts';
import { compileCondition, type Judgement, listOf, noneOf } from './conditions.ts';
import type { DeclaredInvariant, ValidInvariant } from './fields.ts';

/** The roles whose state can be read, by kind. */
export interface ReadableRoles {
  readonly sql: readonly string[];
  readonly redis: readonly string[];
  readonly mock: readonly string[];
  /** Of all mocks. */
  readonly routes: readonly string[];
}

type Evaluate = (
  scope: RunScope,
  readers: StateReaders,
  isLast: boolean,
) => Promise<Judgement & Pick<Observation, 'isAtomic' | 'usesResponses'>>;

export interface CompiledInvariant {
  readonly mayReadResponses: boolean;
  inRun(scope: RunScope): Invariant;
}

const maxRows = 20;

/** @throws the source's error */
export function compileInvariant(
  compiler: Compiler,
  name: string,
  given: ValidInvariant,
  names: Names,
  roles: ReadableRoles,
): CompiledInvariant {
  const field = ['invariants', name];
  const headers = compiler.template(['headers'], names.headers, []) as Program<AppRequest['headers']>;
  const { evaluate, source, mayReadResponses } =
    'check' in given
      ? { evaluate: ofFunction(given.check, headers, roles), source: undefined, mayReadResponses: true }
      : ofFields(compiler, field, given, names, roles);
  return {
    mayReadResponses,
    inRun: (scope) => ({
      name,
      place: compiler.placeOf(field),
      ...(source !== undefined && { source }),
      ...(given.within !== undefined && { withinMs: parseDurationMs(given.within)! }),
      async evaluate(readers, isLast) {
        const { redaction } = scope;
        const { offending, ...judged } = await evaluate(scope, readers, isLast).catch((error: unknown) => {
          throw new Error(redaction.text(error instanceof Error ? error.message : String(error)));
        });
        const rows = offending.slice(0, maxRows).map((row) => redaction.value(row));
        return { ...judged, rows, count: offending.length };
      },
    }),
  };
}

const roleKinds = { sql: 'service: postgres or mysql', redis: 'service: redis or valkey', mock: 'a mock' };

function roleFor(roles: ReadableRoles, kind: keyof typeof roleKinds, chosen: string | undefined): string {
  const fitting = roles[kind];
  if (chosen === undefined ? fitting.length === 1 : fitting.includes(chosen)) return chosen ?? fitting[0]!;
  if (fitting.length === 0) throw new Error(`expected a role with ${roleKinds[kind]}, but there is none`);
  const found = chosen === undefined ? 'name it in database' : `found '${chosen}'`;
  throw new Error(`expected one of the roles ${fitting.join(', ')}; ${found}`);
}

/** A server error says nothing about the state. */
async function read(
  scope: RunScope,
  readers: StateReaders,
  request: AppRequest,
  maxStatus: number,
): Promise<AppResponse> {
  const response = await scope.session.send(request, readers.http);
  if (response.status <= maxStatus) return response;
  const { method = 'GET', path } = request;
  throw new Error(`${method} ${path}: HTTP ${response.status} ${scope.redaction.excerpt(response.body)}`);
}

function ofFields(compiler: Compiler, field: Field, given: DeclaredInvariant, names: Names, roles: ReadableRoles) {
  const { sql, redis, request, parameters = [], database } = given;
  const kind = sql === undefined ? redis && 'redis' : 'sql';
  let role: string | undefined;
  try {
    role = kind && roleFor(roles, kind, database);
  } catch (error) {
    throw compiler.error([...field, database === undefined ? kind! : 'database'], (error as Error).message);
  }
  const statement = compiler.template([...field, redis ? 'redis' : 'parameters'], redis ?? parameters, names.setup, []);
  const builder = request && compileRequest(compiler, [...field, 'request'], request, { ...names, requests: [] });
  const known = [...(kind ? ['rows'] : request ? responseNames : []), 'calls', 'responses', 'unknown', ...names.setup];
  const condition = compileCondition(compiler, field, given, known);
  const paths = condition?.paths ?? [];
  const mentions = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(condition?.source ?? '');
  const mayReadResponses = mentions('responses') || mentions('unknown');
  const mocks = mentions('calls') ? roles.mock : [];
  for (const [, route] of mocks.length === 0 ? [] : condition!.source.matchAll(/\broute\s*!?=\s*["']([^"']*)/g))
    if (!roles.routes.includes(route!))
      throw compiler.error(field, `expected one of the routes ${roles.routes.join(', ')}, found '${route}'`);
  const readsStatus = paths.some(([first]) => first === 'status');
  const readCount = Number(kind !== undefined || request !== undefined) + mocks.length + Number(mayReadResponses);

  async function readSource(scope: RunScope, readers: StateReaders): Promise<Context> {
    const random = randomValues({ seed: 0 }, scope.prefix);
    if (builder !== undefined) {
      const built = await builder.build(scope, random);
      const { status, headers, body } = await read(scope, readers, built.request, readsStatus ? 499 : 299);
      return { status, headers, body };
    }
    if (role === undefined) return {};
    const values = (await statement(baseContext(scope, random))) as readonly Json[];
    const rows =
      sql === undefined ? readers.query(role, String(values[0]), values.slice(1)) : readers.query(role, sql, values);
    return { rows: await rows };
  }

  const readCalls = async (readers: StateReaders): Promise<Context> =>
    Object.fromEntries(await Promise.all(mocks.map(async (mock) => [mock, await readers.calls(mock)])));

  const evaluate: Evaluate = async (scope, readers, isLast) => {
    const isAtomic = readCount <= 1;
    const before = { ...scope.globals, ...scope.responses.setup, ...(mayReadResponses && scope.responses.snapshot()) };
    const calls = await readCalls(readers);
    const state = await readSource(scope, readers);
    // Redis answers 0 if a key does not exist or a collection is empty.
    if (condition === undefined) return { ...noneOf(state.rows === 0 ? [] : listOf(state.rows)), isAtomic };
    const judge = (calls: Context) => condition.judge({ ...before, ...state, calls }, state.rows ?? state.body, isLast);
    const first = await judge(calls);
    // A worker may have called the mock between the two reads, so the later calls must fail too.
    const isFinal = first.holds || isAtomic || mocks.length === 0;
    return {
      ...(isFinal ? first : await judge(await readCalls(readers))),
      isAtomic,
      ...(mayReadResponses && { usesResponses: true }),
    };
  };

  const line = sql ?? redis?.join(' ') ?? (request && `${request.method} ${request.path}`);
  return { evaluate, mayReadResponses, source: [line, condition?.source].filter(Boolean).join('\n') };
}

/** From `node:assert`, Chai, Vitest or Jest. */
const isFailedAssertion = (error: unknown): error is Error =>
  error instanceof Error && (error.name === 'AssertionError' || 'matcherResult' in error);

const ofFunction =
  (
    check: (tools: InvariantTools) => unknown,
    fillHeaders: Program<AppRequest['headers']>,
    roles: ReadableRoles,
  ): Evaluate =>
  async (scope, readers) => {
    const { responses, unknown } = scope.responses.snapshot();
    const headers = await fillHeaders(scope.globals);
    let reads = 0;
    let usesResponses: true | undefined;
    const counted = <Result>(result: Result): Result => {
      reads++;
      return result;
    };
    const tools: InvariantTools = {
      sql: async (query, parameters = [], role) =>
        counted((await readers.query(roleFor(roles, 'sql', role), query, parameters as Json[])) as Json[]),
      redis: async ([command, ...rest], role) =>
        counted(await readers.query(roleFor(roles, 'redis', role), String(command), rest)),
      http: (request) =>
        counted(read(scope, readers, { ...request, headers: { ...headers, ...request.headers } }, 499)),
      calls: async (role) => counted(await readers.calls(roleFor(roles, 'mock', role))),
      get responses() {
        usesResponses = true;
        return counted(responses);
      },
      get unknown() {
        usesResponses = true;
        return counted(unknown);
      },
      options: scope.globals.options,
    };
    const result = await userCall(() => check(tools)).catch((error: unknown) => {
      if (isFailedAssertion(error)) return [error.message];
      throw error;
    });
    if (reads === 0)
      throw new Error('the function read nothing; expected it to use sql, redis, http, calls or responses');
    const isAtomic = reads === 1;
    if (typeof result === 'boolean') return { holds: result, offending: [], isAtomic, usesResponses };
    if (Array.isArray(result) && !result.some((row) => typeof row === 'boolean'))
      return { ...noneOf(result), isAtomic, usesResponses };
    const found = result === undefined ? 'nothing' : brief(scope.redaction.value(result));
    throw new Error(
      `expected the function to return true, false or a list of offending rows, but it returned ${found}`,
    );
  };
