/** Compiles the field `races`. */

import { parseDurationMs } from '../../../../system-under-test/contract/duration.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { RaceRows } from '../../../../system-under-test/contract/role-state.ts';
import type { Compiler } from '../../../../system-under-test/define/compiler.ts';
import type { AppRequest, AppResponse } from '../../../../system-under-test/define/setup/definition.ts';
import type { Http } from '../../../../system-under-test/define/setup/http-session.ts';
import type { Names, RunScope } from '../../../../system-under-test/define/setup/request-template.ts';
import { Responses } from '../../../../system-under-test/define/setup/responses.ts';
import { compileSetup, type SetUp } from '../../../../system-under-test/define/setup/setup.ts';
import type { SharedBodies } from '../../../../system-under-test/define/setup/shared-bodies.ts';
import type { ValidApplication, ValidRace } from './fields.ts';
import type { CompiledInvariant } from './invariants.ts';
import type { Race, RaceAnswer } from './race.ts';
import { userOf } from './request-user.ts';
import { type Attempt, type CompiledRequest, compileLoadRequest, errorText, isUnreadable } from './requests.ts';

export interface SharedParts {
  readonly definition: ValidApplication;
  readonly names: Names;
  readonly setUp: SetUp;
  /** The `GET` requests of the load that need no response of another. */
  readonly reads: readonly CompiledRequest[];
  readonly invariants: readonly CompiledInvariant[];
  readonly bodies: SharedBodies;
}

/** @throws the source's error */
export function compileRace(
  compiler: Compiler,
  name: string,
  entry: ValidRace,
  shared: SharedParts,
): (newScope: () => RunScope) => Race {
  const { rows, environment, setup, concurrent, reads } = entry;
  const { ignore, accept, within, restart, lenient, disable, blockOutside } = entry;
  const field = ['races', name];
  const variables = environment && compiler.template([...field, 'environment'], environment, [], []);
  const fillRows = rows && compiler.template([...field, 'rows'], rows, [], []);
  const setUp = compileSetup(compiler, { ...shared.definition, setup }, field, shared.names.setup);
  const earlier = [...new Set([...shared.names.setup, ...setup.flatMap(({ name }) => name ?? [])])];
  const names = { ...shared.names, setup: earlier, requests: [] };
  const labels = concurrent.map(({ name, client }) => name ?? (client?.includes('{{') ? undefined : client));
  const requests = concurrent.map((given, at) => {
    const isDistinct = labels[at] !== undefined && labels.filter((label) => label === labels[at]).length === 1;
    const label = isDistinct ? labels[at]! : `${labels[at] ?? 'request'} ${at + 1}`;
    const place = [...field, 'concurrent', at];
    const after =
      given.after === undefined ? undefined : concurrent.slice(0, at).findIndex(({ name }) => name === given.after);
    if (after === -1)
      throw compiler.error(
        [...place, 'after'],
        `expected the name of an earlier request in 'concurrent', found '${given.after}'`,
      );
    const known = given.after === undefined ? names : { ...names, setup: [...earlier, given.after] };
    return {
      ...compileLoadRequest(compiler, label, { ...given, weight: 1 }, known, place),
      instance: given.instance,
      after,
    };
  });
  const misplaced = reads.findIndex(({ after }) => after !== undefined);
  if (misplaced >= 0)
    throw compiler.error([...field, 'reads', misplaced, 'after'], "this field is only for 'concurrent'");
  const ownReads = reads.map((given, at) =>
    compileLoadRequest(compiler, `read ${at + 1}`, { ...given, weight: 1 }, names, [...field, 'reads', at]),
  );
  return (newScope) => {
    const { redaction, globals } = newScope();
    return {
      name,
      requests,
      listedReads: reads.length,
      ignore,
      accept,
      restart,
      lenient,
      disable,
      blockOutside,
      environment: variables && (async () => textsOf((await variables(globals)) as object)),
      rows: fillRows && (async () => (await fillRows(globals)) as RaceRows),
      redactor: redaction,
      withinMs: parseDurationMs(within),
      async setUp(http) {
        const scope = { ...newScope(), redaction };
        for (const send of rows === undefined ? [shared.setUp, setUp] : [setUp])
          await send(scope, http).catch(({ message }: Error) =>
            Promise.reject(new Error(`the setup failed: ${message}`)),
          );
        const bodies = (): string[] =>
          Object.entries(scope.responses.setup).map(
            ([name, { body }]) => `; ${name}.body is ${redaction.excerpt(body)}`,
          );
        // A template without a value is a mistake in the file, and not an outcome.
        for (const [seed, request] of requests.entries())
          if (request.after === undefined)
            await request
              .prepare(scope, { seed })
              .catch(({ message }: Error) => Promise.reject(new Error(message + bodies().join(''))));
        /** What each request has left for those that follow it. */
        const scopes = new Map<CompiledRequest | undefined, RunScope>();
        async function send(request: CompiledRequest, seed: number, http: Http, after = -1): Promise<RaceAnswer> {
          const own = copyOf(scopes.get(requests[after]) ?? scope);
          scopes.set(request, own);
          let sent: AppRequest | undefined;
          const answer = await answerTo(request, seed, own, http, (response) => {
            sent = response.request;
            own.responses.setup[request.name] = response;
          });
          return { ...answer, body: shared.bodies.share(answer.body), user: userLookup(sent, scope) };
        }
        return {
          invariants: shared.invariants.map(({ inRun }) => inRun(scope)),
          send: (at, http) => send(requests[at]!, at, http, requests[at]!.after),
          reads: [...ownReads, ...shared.reads].map((read, at) => (http) => send(read, at, http)),
        };
      },
    };
  };
}

const textsOf = (values: object): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));

/** A closure inside `send` would retain the body of every response. */
const userLookup = (sent: AppRequest | undefined, scope: RunScope) => () => sent && userOf(sent, scope);

function copyOf(scope: RunScope): RunScope {
  const responses = new Responses([], false);
  Object.assign(responses.setup, scope.responses.setup);
  return { ...scope, responses, session: scope.session.copy() };
}

/** Shortens the excerpt of a multipart form to its names and values. */
function withoutBoundaries(excerpt: string): string {
  const boundary = /^(--\S+) content-disposition: form-data;/i.exec(excerpt)?.[1];
  if (boundary === undefined) return excerpt;
  const parts = excerpt.replace(`${boundary}--`, '').split(boundary);
  return parts.map((part) => part.replace(/^ content-disposition: form-data; name="([^"]*)";? ?/i, '$1=')).join('');
}

export async function answerTo(
  request: CompiledRequest,
  seed: number,
  scope: RunScope,
  http: Http,
  onResponse?: (response: AppResponse) => void,
): Promise<RaceAnswer> {
  const attempt: Attempt = { exchanges: [] };
  const { redaction, globals } = scope;
  function describe(): string {
    if (attempt.sent === undefined) return 'no request';
    const { method = 'GET', path, headers, body, form, text } = attempt.sent.request;
    redaction.learnFrom(headers);
    return `${method} ${redaction.text(path)} ${withoutBoundaries(redaction.excerpt(body ?? form ?? text))}`.trim();
  }
  let sentCookies: readonly string[] = [];
  const observed: Http = (sent) => {
    sentCookies = sent.headers?.cookie?.split(/;\s*/) ?? [];
    return http(sent);
  };
  try {
    const response = await (await request.prepare(scope, { seed })).send(observed, attempt);
    onResponse?.(response);
    const { kind, isDefault } = await request.classify(response, globals);
    const { status, headers, body = null } = response;
    const cookies = [headers['set-cookie'] ?? []]
      .flat()
      .filter((line) => !sentCookies.includes(line.split(';')[0]!))
      .flatMap((line) => /^[^=]+(?==[^;"])/.exec(line) ?? []);
    const answer = { kind, status, body, cookies, request: describe() };
    // A form answers with a redirect. Its target is compared like a body, so it does not matter what it means.
    if (status >= 300 && status < 400)
      return { ...answer, kind: isDefault ? 'ok' : kind, body: { location: (headers.location ?? null) as Json } };
    const htmxTarget = headers['hx-redirect'] as Json | undefined;
    return htmxTarget === undefined ? answer : { ...answer, body: { location: htmxTarget } };
  } catch (error) {
    return {
      kind: 'unknown',
      body: errorText(error, redaction),
      request: describe(),
      ...(isUnreadable(error) && { isUnreadable: true }),
    };
  }
}
