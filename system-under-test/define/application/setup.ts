/** The requests that are sent once, before the load. */
import type { NodeContext } from '../../contract/operation.ts';
import type { Compiler } from '../compiler.ts';
import type { ValidApplication } from './fields.ts';
import { randomValues } from './random-values.ts';
import { compileRequest, type RunScope } from './request-template.ts';

/** @throws the source's error */
export function compileSetup(
  compiler: Compiler,
  { setup, headers, requests }: ValidApplication,
): (scope: RunScope, context: NodeContext) => Promise<void> {
  const builders = setup.map((request, at) => {
    const earlier = setup.slice(0, at).flatMap(({ name }) => name ?? []);
    return compileRequest(compiler, ['setup', at], request, { setup: earlier, requests: [], headers });
  });
  return async (scope, { http }) => {
    const { session, responses, redaction } = scope;
    for (const [at, builder] of builders.entries()) {
      const built = await builder.build(scope, randomValues({ seed: -1 - at }, scope.prefix));
      // Like the operations of other systems, their setup always announces JSON.
      const response = await session.send(built.request, (sent) =>
        http(requests ? sent : { ...sent, withoutDefaultType: false }),
      );
      const { status, body, request } = response;
      // With 409, the resource already exists.
      if (status >= 400 && status !== 409)
        throw new Error(`${request.method} ${redaction.text(request.path)}: HTTP ${status} ${redaction.excerpt(body)}`);
      redaction.learnFrom(body);
      const { name } = setup[at]!;
      if (name !== undefined) responses.setup[name] = { ...response, ...built };
    }
  };
}
