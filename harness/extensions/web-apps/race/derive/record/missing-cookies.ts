/**
 * Against request forgery, a page repeats a cookie in a header or a field. A HAR file without cookies does not show which
 * one, so a trial replay finds its name, and the recording gets the `Set-Cookie` header that the export has removed.
 */
import type { StateReaders } from '../../../../../../system-under-test/contract/application.ts';
import type { RaceClient, RequestEntry } from '../../../system/race.ts';
import { recordedSecretsIn } from '../../recorded-secrets.ts';
import { looksGenerated } from '../script/carried-values.ts';
import { decoded } from '../script/routes.ts';
import { scriptOf } from '../script/script.ts';
import type { Recording } from './recording.ts';

type Http = StateReaders['http'];

const forgeryName = /[cx]srf/i;

/** `fromStart` calls its argument on a new application, after the system's setup. */
export async function addMissingCookies(
  { exchanges, notes }: Recording,
  client: RaceClient,
  fromStart: (replay: (http: Http) => Promise<void>) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  if (exchanges.some(({ response }) => response.headers?.['set-cookie'] !== undefined)) return;
  const entries = scriptOf(exchanges, client).map(({ entry }) => entry);
  const recorded = { ...client.secrets };
  const tokens = entries.map((entry) => tokensOf(entry).filter((secret) => looksGenerated(recorded[secret] ?? '')));
  const last = tokens.findLastIndex(({ length }) => length > 0);
  if (last < 1) return;
  const jar = new Map<string, string>();
  await fromStart(async (http) => {
    for (const [at, entry] of entries.slice(0, last + 1).entries()) {
      signal.throwIfAborted();
      const lines: string[] = [];
      for (const secret of tokens[at]!) {
        const name = cookieFor(secret, [...jar.keys()]);
        if (name === undefined) continue;
        const value = recorded[secret]!;
        const isDecoded = jar.get(name)!.includes('%') && !value.includes('%');
        client.addSecret(secret, isDecoded ? decoded(jar.get(name)!) : jar.get(name)!);
        lines.push(`${name}=${isDecoded ? encodeURIComponent(value) : value}`);
        notes.push(`a token that no response issued was taken from the cookie ${name}, which has a similar name`);
      }
      if (lines.length > 0) {
        const { response, ...previous } = exchanges[at - 1]!;
        const headers = { ...response.headers, 'set-cookie': lines };
        exchanges[at - 1] = { ...previous, response: { ...response, headers } };
      }
      await client.send(entry, collectingCookies(http, jar));
      for (const secret of tokens[at]!) client.addSecret(secret, recorded[secret]!);
    }
  });
}

/** The secrets of a request that may repeat a cookie. */
const tokensOf = ({ headers = {}, ...rest }: RequestEntry): string[] => [
  ...recordedSecretsIn(headers),
  ...recordedSecretsIn(rest).filter((secret) => forgeryName.test(secret)),
];

/** A secret is named after its header or field. A cookie such as `_csrf` may hold the key of the token, so it is last. */
function cookieFor(secret: string, cookies: readonly string[]): string | undefined {
  const lettersOf = (name: string): string => name.toLowerCase().replaceAll(/^(race_)?(x[-_])?|[^a-z]/g, '');
  const isSame = (name: string): boolean => lettersOf(name) === lettersOf(secret);
  const related = cookies.filter((name) => isSame(name) || (forgeryName.test(name) && forgeryName.test(secret)));
  const tokens = related.filter((name) => /token/i.test(name));
  return tokens.find(isSame) ?? tokens[0] ?? related[0];
}

const collectingCookies =
  (http: Http, jar: Map<string, string>): Http =>
  async (request) => {
    const response = await http(request);
    for (const line of [response.headers?.['set-cookie'] ?? []].flat()) {
      const [, name, value] = /^([^=;]+)=([^;]+)/.exec(line) ?? [];
      if (name !== undefined) jar.set(name, value!);
    }
    return response;
  };
