/** Matches requests against the routes of a mock, and fills in their templates. */
import type { HttpRequest } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';
import type { MockRoute } from '../common-fields.ts';
import type { Compiler, Program } from '../compiler.ts';
import type { Field } from '../source.ts';

export type MockRoutes = Readonly<Record<string, MockRoute>>;

export interface Webhook {
  /** The role that receives it. */
  readonly to: string;
  readonly request: HttpRequest;
}

export interface CompiledRoute extends Omit<MockRoute, 'body' | 'webhook'> {
  readonly name: string;
  readonly body: Program<Json | undefined>;
  readonly webhook: Program<Webhook> | undefined;
}

const callNames = ['call', 'params', 'query', 'headers', 'body'];

/** A value that the request lacks is left out of the result. @throws the source's error for an invalid template */
export const compileRoutes = (field: Field, routes: MockRoutes, compiler: Compiler): CompiledRoute[] =>
  Object.entries(routes).map(([name, { body = {}, webhook, ...route }]) => ({
    name,
    ...route,
    body: compiler.template([...field, name, 'body'], body, callNames),
    webhook: webhook && compileWebhook([...field, name, 'webhook'], webhook, compiler),
  }));

function compileWebhook(
  field: Field,
  { to, ...request }: NonNullable<MockRoute['webhook']>,
  compiler: Compiler,
): Program<Webhook> {
  const fill = compiler.requestFields(field, request as Json, [...callNames, 'response']);
  return async (context) => ({ to, request: (await fill(context)) as unknown as HttpRequest });
}

const segmentsOf = (path: string): string[] => path.replace(/\/$/, '').split('/');

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** The first route that matches, with the values of its `:name` segments. `path` has no query. */
export function matchRoute<Route extends Pick<MockRoute, 'method' | 'path'>>(
  routes: readonly Route[],
  method: string,
  path: string,
): { readonly route: Route; readonly params: Record<string, string> } | undefined {
  const given = segmentsOf(path).map(decoded);
  for (const route of routes) {
    const expected = segmentsOf(route.path);
    if (route.method !== method || expected.length !== given.length) continue;
    if (!expected.every((one, at) => (one.startsWith(':') ? given[at] !== '' : decoded(one) === given[at]))) continue;
    const params = expected.flatMap((one, at) => (one.startsWith(':') ? [[one.slice(1), given[at]!]] : []));
    return { route, params: Object.fromEntries(params) };
  }
  return undefined;
}
