/** Tests usually turn off the check against request forgery. A replay then needs a token from one of the pages. */
import { isSafeMethod, type RecordedExchange } from '../record/recording.ts';
import type { ScriptedRequest } from '../script/script.ts';

/** Those of Flask-WTF, most Node.js libraries, Laravel and Rails. */
export const csrfStatuses = [400, 403, 419, 422];

const tokenPattern = '/name="(csrf[-_]token|_csrf|authenticity_token|_token)"[^>]* (content|value)="([^"]+)"/';

/** Puts a request for a page before each request that needs a token. `path` defaults to that of the request. */
export const withTokenPages = (exchanges: readonly RecordedExchange[], path?: string): RecordedExchange[] =>
  exchanges.flatMap((exchange) => {
    const { method, headers: { cookie } = {} } = exchange.request;
    const request = { method: 'GET' as const, path: path ?? exchange.request.path, headers: cookie ? { cookie } : {} };
    return isSafeMethod(method) ? [exchange] : [{ request, response: { status: 200, body: undefined } }, exchange];
  });

/** For the script of such exchanges, which starts at the index `first`. */
export const withTokens = (script: readonly ScriptedRequest[], first: number): ScriptedRequest[] =>
  script.map((request, offset) => {
    const at = first + offset;
    const entry = { ...request.entry, client: `client${first + 1}` };
    if (isSafeMethod(entry.method)) return { ...request, entry: { name: `form_${at}`, ...entry } };
    const headers = {
      ...entry.headers,
      'x-csrf-token': `{{$match(form_${at - 1}.body, ${tokenPattern})[0].groups[2]}}`,
    };
    return { ...request, entry: { ...entry, headers }, needs: [...request.needs, at - 1] };
  });
