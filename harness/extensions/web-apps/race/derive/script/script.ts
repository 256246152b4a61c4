/** Turns a recording into requests that can be sent again, although the application then generates other values. */

import type { Json } from '../../../../../../system-under-test/contract/json.ts';
import type { HttpExchange, RaceClient, RequestEntry } from '../../../system/race.ts';
import { isSafeMethod, type RecordedExchange } from '../record/recording.ts';
import type { LateWrites } from '../replay/writes.ts';
import type { State } from '../tests/states.ts';
import { CarriedValues, looksGenerated } from './carried-values.ts';
import { Credentials } from './credentials.ts';
import { RequestWriter } from './request-writer.ts';
import { namesOfRoute, operationOf, routeOf } from './routes.ts';

interface RecordedStart {
  readonly state: State;
  /** The first of the requests that follow the load of that data. */
  readonly at: number;
  /** Rises whenever a request has needed new processes, because the old ones had cached other data. */
  readonly generation: number;
}

export interface ScriptedRequest {
  /** It has a name if a later request uses its response. */
  readonly entry: RequestEntry;
  readonly route: string;
  /** The names in its query and its body. */
  readonly fields: string;
  /** The indexes of the requests whose responses it uses. */
  readonly needs: readonly number[];
  /** The fields whose value is sent unchanged, although an earlier response had it as an id. */
  readonly ambiguous: readonly string[];
  /** Set if it is replayed from the data that it saw. */
  readonly start?: RecordedStart;
  /** It is sent only for a later request, as a login is. */
  readonly isPreparation?: boolean;
  /** It was not recorded, but repeats this request as another user. */
  readonly copyOf?: number;
  readonly test?: string | undefined;
  /** The replay waits for them. */
  readonly lateWrites?: LateWrites | undefined;
  readonly recorded: { readonly status: number; readonly hasErrors: boolean; readonly redirect?: string };
}

const identifyingField = /^(id|slug|name|identifier|key|code|sku|handle|login|user_?name)$/i;

/** `first` is the index that the first request gets in a longer script. */
export function scriptOf(
  exchanges: readonly RecordedExchange[],
  client: Pick<RaceClient, 'secrets' | 'addSecret'>,
  first = 0,
): ScriptedRequest[] {
  const carried = new CarriedValues();
  const credentials = new Credentials(client);
  const owners = new CookieOwners(first);
  const chosenIds = new Set<string>();
  const names: string[] = [];
  const used = new Set<number>();
  const offset = exchanges.filter(({ setupName }) => setupName !== undefined).length;
  const isId = (segment: string): boolean =>
    chosenIds.has(segment) || carried.find(segment) !== undefined || credentials.declared.redact(segment) !== segment;

  const script = exchanges.flatMap((exchange, at): ScriptedRequest[] => {
    const { response, setupName } = exchange;
    const route = routeOf(exchange.request, isId);
    const words = namesOfRoute(route);
    names.push(
      setupName === undefined
        ? `${words[0]?.match(/[a-z]+/i)?.[0] ?? 'page'}_${first + at - offset + 1}`
        : `\`${setupName}\``,
    );
    const { owner, cookies, request } = owners.identify(exchange);
    const writer = new RequestWriter({ carried, credentials, cookies, route: words, nameOf: (from) => names[from]! });
    const written = setupName === undefined ? writer.write(request) : undefined;
    for (const from of writer.needs) used.add(from);
    const ambiguous = writer.literals.flatMap(([value, around]) => (carried.hasId(value) ? (around?.[0] ?? []) : []));
    if (response.status < 400) {
      for (const [value, around] of writer.literals) {
        carried.addLiteral(value, around);
        if (identifyingField.test(around?.[0] ?? '') && !request.path.split(/[/?.]/).includes(value))
          chosenIds.add(value);
      }
      carried.addResponse(at, response, words);
    }
    if (written === undefined) return [];
    const answers = answersOf(exchange);
    const redirect = response.status >= 300 && response.status < 400 && response.headers?.location;
    return [
      {
        entry: { ...(owner !== undefined && { client: owner }), ...written, ...(answers.length > 0 && { answers }) },
        route,
        fields: [...new Set(Array.from(writer.fields, (name) => name.replaceAll(/\d+/g, '')))].sort().join(),
        needs: [...writer.needs].flatMap((from) => (from < offset ? [] : [first + from - offset])),
        ambiguous: ambiguous.filter((field) => !looksGenerated(field)),
        lateWrites: exchange.observation?.lateWrites,
        recorded: {
          status: response.status,
          hasErrors: hasErrors(response.body),
          ...(redirect && { redirect: String(redirect) }),
        },
      },
    ];
  });
  const redirecting = new Set(
    script.flatMap(({ route, entry, recorded: { status } }) =>
      !isSafeMethod(entry.method) && (status === 302 || status === 303) ? [route] : [],
    ),
  );
  return script.map((one, at) => ({
    ...one,
    entry: {
      ...(used.has(at + offset) && { name: names[at + offset]! }),
      ...one.entry,
      ...(redirecting.has(one.route) && { answers: formAnswers }),
    },
  }));
}

export const hasErrors = (body: Json | undefined): boolean =>
  Object(body).errors?.length > 0 || Boolean(Object(body).error);

/** A form that redirects after a success is shown again after a refusal. */
const formAnswers = [{ when: 'status = 200', failed: true }];

/** GraphQL and JSON-RPC report errors with the status 200. */
const operationAnswers = [
  { when: '$boolean([body.errors, body.error])', unknown: true },
  { when: '$boolean(body.data.*.[errorCode, errors, userErrors])', failed: true },
];

function answersOf({ request, response: { status, body } }: HttpExchange): readonly Json[] {
  if (operationOf(request) !== undefined) return operationAnswers;
  const flag = ['ok', 'success'].find((name) => typeof Object(body)[name] === 'boolean');
  if (flag !== undefined) return [{ when: `status < 300 and body.${flag} = false`, failed: true }];
  const isPage = typeof body === 'string' && /^\s*</.test(body);
  return isPage && status < 300 && !isSafeMethod(request.method) ? [{ when: `status = ${status}`, ok: true }] : [];
}

/** Recognizes the clients of a recording by the cookies that they received. */
class CookieOwners {
  /** By `name=value`. */
  readonly #owners = new Map<string, Set<string>>();
  /** By client, its latest cookies. */
  readonly #jars = new Map<string, Map<string, string>>();
  readonly #first: number;

  constructor(first: number) {
    this.#first = first;
  }

  /** The request keeps only the cookies that no response has set. */
  identify({ request, response, client }: HttpExchange) {
    const { cookie, ...headers } = request.headers ?? {};
    const sent = cookie?.split(/;\s*/).filter((pair) => /=./.test(pair) && !cookieAttribute.test(pair)) ?? [];
    const received = [response.headers?.['set-cookie'] ?? []].flat().map((line) => line.split(';')[0]!);
    const [rarest = []] = sent.flatMap((pair) => this.#owners.get(pair) ?? []).sort((a, b) => a.size - b.size);
    const owner =
      client ?? [...rarest].at(-1) ?? (received.length > 0 ? `client${this.#first + this.#jars.size + 1}` : undefined);
    const foreign = sent.filter((pair) => !this.#owners.has(pair)).join('; ');
    const cookies = this.#jars.get(owner!) ?? new Map<string, string>();
    for (const pair of received) this.#owners.set(pair, (this.#owners.get(pair) ?? new Set<string>()).add(owner!));
    if (owner !== undefined)
      this.#jars.set(
        owner,
        new Map([
          ...cookies,
          ...received.filter((pair) => /^[^`{}=]+=/.test(pair)).map((pair) => pair.split(/=(.*)/) as [string, string]),
        ]),
      );
    return {
      owner,
      cookies,
      request: { ...request, headers: { ...headers, ...(foreign !== '' && { cookie: foreign }) } },
    };
  }
}

/** Some tests send the whole `Set-Cookie` header back. */
const cookieAttribute = /^(path|domain|expires|max-age|samesite)=/i;
