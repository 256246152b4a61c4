/** Names the handler that a request probably reaches, as in `POST /shows/:id/seats`. */
import type { HttpRequest } from '../../../../../../system-under-test/contract/http.ts';
import { fieldsIn, type Json } from '../../../../../../system-under-test/contract/json.ts';

type Request = Omit<HttpRequest, 'method'> & { readonly method: string };

const dispatchFields = ['action', '_action', '_method', 'op', 'cmd', 'rest_route'];
const graphqlField =
  /^\s*(?:(?:query|mutation)\b[^{]*|fragment\b.*?\}\s*(?:#[^\n{}]*\n\s*)*(?:query|mutation)\b[^{}]*)?\{\s*(?:\w+\s*:\s*)?(\w+)/s;

export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function jsonOf({ body, text }: Request): Json | undefined {
  try {
    return body ?? (/^\s*[[{]/.test(text ?? '') ? JSON.parse(text!) : undefined);
  } catch {
    return undefined;
  }
}

export const isForm = ({ headers, text = '' }: Request): boolean =>
  /urlencoded/i.test(headers?.['content-type'] ?? '') && /^[^={]+=/.test(text);

/** The first field of a GraphQL operation, or the method of a JSON-RPC call. */
export function operationOf(request: Request): string | undefined {
  const { query, jsonrpc, method } = fieldsIn(jsonOf(request));
  if (jsonrpc !== undefined) return String(method);
  return typeof query === 'string' ? graphqlField.exec(query)?.[1] : undefined;
}

/** `isId`: whether a segment without a digit is known to identify something. */
export function routeOf(request: Request, isId: (segment: string) => boolean = () => false): string {
  const [path, query] = request.path.split(/\?(.*)/s);
  const general = (text: string): string =>
    text.replaceAll(/([^/]+?)(\.(?:json|xml|html))?(?=\/|$)/g, (all, value: string, extension = '', at: number) =>
      /[\d@%]|[a-zA-Z]{24}/.test(value.replace(/^(v\d+(\.\d+)?|oauth2|2fa)$/, '')) || (at > 1 && isId(value))
        ? `:id${extension}`
        : all,
    );
  const fields = new URLSearchParams(`${query ?? ''}&${isForm(request) ? request.text : ''}`);
  const actions = dispatchFields.flatMap((name) => fields.getAll(name).slice(0, 1).map(general));
  return [request.method, general(path!), operationOf(request), ...actions].filter(Boolean).join(' ');
}

/** The words of a route, last first. */
export const namesOfRoute = (route: string): string[] =>
  route
    .split(/[ /]/)
    .slice(1)
    .filter((part) => part !== '' && !part.startsWith(':'))
    .reverse();

/** `post-shows-seats`. `values` are words that identify data, such as the name of a user. */
export function raceNameOf(route: string, values: ReadonlySet<unknown> = new Set()): string {
  const [method, , operation] = route.split(' ');
  const words = namesOfRoute(route)
    .filter((name) => !/^(api|v\d+)$/.test(name))
    .filter((name, at, { length }) => at === length - 1 || operation !== undefined || !values.has(name))
    .slice(0, operation === undefined ? 2 : 1);
  return [method!.toLowerCase(), ...words.reverse().flatMap((name) => name.match(/[\w-]+/) ?? [])].join('-');
}
