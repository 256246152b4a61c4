/**
 * The field `setup`: HTTP requests that are sent once, before the load. The other files here give such requests their
 * templates, cookies and redaction, which the fields of extensions use too.
 */

import type { HttpRequest } from '../../contract/http.ts';
import type { System } from '../../contract/system.ts';
import type { Compiler } from '../compiler.ts';
import { Redirects } from '../redirects.ts';
import type { Field } from '../source.ts';
import { isApplication, type ValidSetup } from './fields.ts';
import { type Http, HttpSession } from './http-session.ts';
import { randomValues } from './random-values.ts';
import { Redaction } from './redaction.ts';
import { compileRequest, type RunScope } from './request-template.ts';
import { Responses } from './responses.ts';

export type SetUp = (scope: RunScope, http: Http) => Promise<void>;

/** The setup of a race is in `parent`, and can use the responses named in `before`. @throws the source's error */
export function compileSetup(
  compiler: Compiler,
  { setup, headers, hasLoad }: ValidSetup,
  parent: Field = [],
  before: readonly string[] = [],
): SetUp {
  const builders = setup.map((request, at) => {
    const earlier = [...new Set([...before, ...setup.slice(0, at).flatMap(({ name }) => name ?? [])])];
    return compileRequest(compiler, [...parent, 'setup', at], request, { setup: earlier, requests: [], headers });
  });
  return async (scope, http) => {
    const { session, responses, redaction } = scope;
    for (const [at, builder] of builders.entries()) {
      const built = await builder.build(scope, randomValues({ seed: -1 - at }, scope.prefix + parent.join()));
      const { signing } = built.request as Pick<HttpRequest, 'signing'>;
      // Like the operations of other systems, their setup always announces JSON.
      const response = await session.send(built.request, (sent) =>
        http(hasLoad ? sent : { ...sent, withoutDefaultType: false, ...(signing && { signing }) }),
      );
      const { status, body, request } = response;
      // With 409, the resource already exists.
      if (status >= 400 && status !== 409 && status !== setup[at]!.status)
        throw new Error(`${request.method} ${redaction.text(request.path)}: HTTP ${status} ${redaction.excerpt(body)}`);
      redaction.learnFromExchange(response);
      const { name } = setup[at]!;
      if (name !== undefined) responses.setup[name] = { ...response, ...built };
    }
  };
}

export const newScope = (globals: RunScope['globals'], prefix: string, redact: (text: string) => string): RunScope => ({
  globals,
  prefix,
  session: new HttpSession(),
  redaction: new Redaction(redact),
  responses: new Responses([], false),
});

/** Runs the setup of the system's own client, and then the requests of its `setup`. */
export const withSetup = (
  own: System['setUp'],
  definition: ValidSetup,
  setUp: SetUp,
  scope: RunScope,
): Pick<System, 'setUp'> =>
  definition.setup.length === 0
    ? {}
    : {
        async setUp(context) {
          await own?.(context);
          await setUp(
            scope,
            isApplication(definition) ? context.http : (request) => new Redirects(context).send(request),
          );
        },
      };

const reservedNames = 'options secrets cookies client rows status headers body calls responses unknown'.split(' ');

export function requireDistinctNames(
  { setup, requests = {} }: Pick<ValidSetup, 'setup'> & { readonly requests?: object | undefined },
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
