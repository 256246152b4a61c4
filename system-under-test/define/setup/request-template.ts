/** Compiles the fields of one HTTP request, for the setup, the load and invariants. */
import type { Json } from '../../contract/json.ts';
import { type Compiler, type Context, functionsKey, namesInTemplates, type Program } from '../compiler.ts';
import type { Field } from '../source.ts';
import type { AppRequest, AppResponse } from './definition.ts';
import type { TemplatedRequest } from './fields.ts';
import type { HttpSession } from './http-session.ts';
import type { RandomValues } from './random-values.ts';
import type { Redaction } from './redaction.ts';
import type { Responses } from './responses.ts';

/** What the setup, the requests and the invariants of one run share. */
export interface RunScope {
  readonly globals: Context & { readonly options: Readonly<Record<string, string>> };
  /** See `System.configured`. */
  readonly prefix: string;
  readonly session: HttpSession;
  readonly responses: Responses;
  readonly redaction: Redaction;
}

export type BuiltRequest = Pick<AppResponse, 'request' | 'variables'>;

export interface Names {
  /** The setup requests whose responses are available. */
  readonly setup: readonly string[];
  /** The requests of the load whose responses are available. */
  readonly requests: readonly string[];
  /** The headers of every request. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface RequestBuilder {
  /** The requests of the load whose responses it uses. */
  readonly needs: readonly string[];
  /** @throws if a value is missing */
  build(scope: RunScope, random: RandomValues): Promise<BuiltRequest>;
}

export function compileClient(
  compiler: Compiler,
  field: Field,
  client: string | undefined,
  known: readonly string[],
): Program<string | undefined> {
  if (client === undefined) return async () => undefined;
  const fill = compiler.template([...field, 'client'], client, known, []);
  return async (context) => (await fill(context))?.toString();
}

export const baseContext = ({ globals, responses }: RunScope, random: RandomValues): Context => ({
  ...globals,
  ...responses.setup,
  [functionsKey]: random,
});

/** @throws the source's error */
export function compileRequest(
  compiler: Compiler,
  field: Field,
  given: TemplatedRequest,
  names: Names,
): RequestBuilder {
  const { method, path, headers, body, text, form, client, variables } = given;
  const earlier = [...names.setup, ...names.requests];
  const known = [...earlier, 'cookies', 'client', ...Object.keys(variables ?? {})];
  const taken = Object.keys(variables ?? {}).find((name) => known.indexOf(name) !== known.lastIndexOf(name));
  if (taken !== undefined)
    throw compiler.error([...field, 'variables', taken], 'this name has another meaning here; choose another one');
  const http = { method, path, ...(headers && { headers }), ...(body !== undefined && { body }), text };
  const { text: _, ...withoutText } = http;
  const fillHttp = compiler.request(field, text === undefined ? withoutText : http, known, names.headers);
  const fillForm = form && compiler.template([...field, 'form'], form, known, []);
  const fillVariables = variables && compiler.template([...field, 'variables'], variables, earlier, []);
  const fillClient = compileClient(compiler, field, client, known);
  const inClient = namesInTemplates(client ?? '');
  const used = namesInTemplates([path, headers, body, text, form, client, variables, names.headers] as Json);
  const needs = names.requests.filter((name) => used.includes(name));
  /** Otherwise the client is known first, so that it can be given its own responses. */
  const isClientDerived = inClient.some((name) => !names.setup.includes(name) && known.includes(name));

  async function build(scope: RunScope, random: RandomValues): Promise<BuiltRequest> {
    const base = baseContext(scope, random);
    const chosen = isClientDerived ? undefined : await fillClient(base);
    const picked = Object.fromEntries(needs.map((name) => [name, scope.responses.pickRecent(name, chosen, random)]));
    const values = (await fillVariables?.({ ...base, ...picked })) as Context | undefined;
    const withValues = { ...base, ...picked, ...values };
    const client = isClientDerived ? await fillClient(withValues) : chosen;
    const context = { cookies: scope.session.cookiesOf(client), client, ...withValues };
    const request = {
      ...(await fillHttp(context)),
      ...(given.encoding && { encoding: given.encoding }),
      ...(fillForm && { form: await fillForm(context) }),
      ...(client !== undefined && { client }),
    };
    return { request: request as AppRequest, ...(values && { variables: values }) };
  }

  return { needs, build };
}
