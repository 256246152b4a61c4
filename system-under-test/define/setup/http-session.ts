/** Sends the requests of an application, with the cookies of their clients. */
import type { CookieJar } from 'tough-cookie';
import type { HttpRequest, HttpResponse } from '../../contract/http.ts';
import { responseVariables } from '../compiler.ts';
import type { AppRequest, AppResponse } from './definition.ts';

export type Http = (request: HttpRequest) => Promise<HttpResponse>;

/** All nodes are one site, as behind a load balancer that terminates TLS, so secure cookies are sent too. */
const origin = 'https://localhost';

export class HttpSession {
  readonly #jars = new Map<string, CookieJar>();

  async send(request: AppRequest, http: Http): Promise<AppResponse> {
    const { client } = request;
    const encoded = encode(request);
    const url = `${origin}${encoded.path}`;
    const cookies = client === undefined ? '' : (this.#jars.get(client)?.getCookieStringSync(url) ?? '');
    const cookie = [encoded.headers?.cookie, cookies].filter(Boolean).join('; ');
    const response = await http(cookie === '' ? encoded : { ...encoded, headers: { ...encoded.headers, cookie } });
    if (client !== undefined) await this.#store(client, url, [response.headers?.['set-cookie'] ?? []].flat());
    const { status, headers, body = response.binary } = responseVariables(response);
    return { status, headers, body, request };
  }

  copy(): HttpSession {
    const copy = new HttpSession();
    for (const [client, jar] of this.#jars) copy.#jars.set(client, jar.cloneSync()!);
    return copy;
  }

  /** By name. */
  cookiesOf(client: string | undefined): Readonly<Record<string, string>> {
    const jar = client === undefined ? undefined : this.#jars.get(client);
    return Object.fromEntries(
      (jar?.getCookiesSync(origin, { allPaths: true }) ?? []).map((one) => [one.key, one.value]),
    );
  }

  async #store(client: string, url: string, headers: readonly string[]): Promise<void> {
    if (headers.length === 0) return;
    const { Cookie, CookieJar } = await import('tough-cookie');
    if (!this.#jars.has(client)) this.#jars.set(client, new CookieJar());
    for (const cookie of headers.map((header) => Cookie.parse(header))) {
      if (cookie === undefined) continue;
      // The application may name its production domain.
      cookie.domain = null;
      this.#jars.get(client)!.setCookieSync(cookie, url, { ignoreError: true });
    }
  }
}

export function encode({ method = 'GET', path, headers = {}, body, text, encoding, form }: AppRequest): HttpRequest {
  const given = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value ?? undefined] as const);
  const fields = form && Object.entries(form).map(([name, value]): [string, string] => [name, String(value)]);
  return {
    method,
    path: path.toWellFormed().replaceAll(/[^!-~]+|#/gu, encodeURIComponent),
    headers: {
      ...(form && { 'content-type': 'application/x-www-form-urlencoded' }),
      ...Object.fromEntries(given.map(([name, value]) => [name, value && String(value)])),
    },
    ...(body !== undefined && { body }),
    ...(text !== undefined && { text }),
    ...(encoding && { encoding }),
    ...(fields && { text: new URLSearchParams(fields).toString() }),
    // Some frameworks reject a request that announces JSON and has no body.
    ...(body === undefined && text === undefined && { withoutDefaultType: true }),
  };
}
