/** The requests that are sent once, before the load. */
import type { HttpRequest } from '../../contract/http.ts';
import type { Compiler } from '../compiler.ts';
import type { Field } from '../source.ts';
import type { ValidApplication } from './fields.ts';
import type { Http } from './http-session.ts';
import { randomValues } from './random-values.ts';
import { compileRequest, type RunScope } from './request-template.ts';

export type SetUp = (scope: RunScope, http: Http) => Promise<void>;

/** The setup of a race is in `parent`, and can use the responses named in `before`. @throws the source's error */
export function compileSetup(
  compiler: Compiler,
  { setup, headers, requests, races }: ValidApplication,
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
        http((requests ?? races) ? sent : { ...sent, withoutDefaultType: false, ...(signing && { signing }) }),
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
