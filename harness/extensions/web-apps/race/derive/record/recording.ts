/** The HTTP traffic of sequential tests or of a browser. It has credentials, and so stays in memory. */

import { isUtf8 } from 'node:buffer';
import { type HttpResponse, methods } from '../../../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../../../system-under-test/contract/json.ts';
import { isJsonNestedTooDeeply, maxNesting } from '../../../../../../system-under-test/contract/nesting.ts';
import { contentOf, decompressed, tooLarge, UnreadableBody } from '../../../../../client/response-body.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { count } from '../../../../../support/format.ts';
import type { HttpExchange } from '../../../system/race.ts';
import { routeOf } from '../script/routes.ts';
import type { Observation } from '../tests/observation.ts';
import { noVariables } from '../tests/test-variables.ts';

export const maxRecordedRequests = 20_000;
export const maxRecordedBodyBytes = 2 * 2 ** 20;
const overLimit = `has more than ${maxRecordedBodyBytes / 2 ** 20} MiB (the limit in a recording)`;

export interface RawMessage {
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Undefined if it is missing. Beyond the limit, its beginning is enough. */
  readonly body: Buffer | undefined;
}

export interface RawRequest extends RawMessage {
  readonly method: string;
  readonly path: string;
}

export interface RawResponse extends RawMessage {
  readonly status: number;
}

/** They describe the connection, the browser or its cache. */
const droppedHeader =
  /^(:|sec-|proxy-|(host|connection|keep-alive|te|expect|transfer-encoding|content-length|accept-encoding|cache-control|pragma|priority|dnt|upgrade-insecure-requests|if-modified-since|traceparent)$)/;
const assetType = /^(image|font|audio|video)\/|css|javascript|wasm/;

export const isSafeMethod = (method: string): boolean => method === 'GET' || method === 'HEAD';

export interface RecordedExchange extends HttpExchange {
  /** Only from a command. */
  readonly observation?: Observation;
}

export class Recording {
  readonly exchanges: RecordedExchange[] = [];
  /** The requests that cannot be sent again. */
  readonly leftOut: { readonly method: string; readonly path: string; readonly why: string }[] = [];
  readonly notes: string[] = [];
  /** By write of the started application, the request that probably sent it first. Only for a command. */
  readonly writes = new Map<string, Observation | undefined>();
  /** Those that a hook saw outside any request. */
  readonly backgroundWrites = new Set<string>();
  /** The number of writing statements, if they were observed. */
  writeCount = 0;
  /** The number of requests for assets, and with the method OPTIONS. */
  omitted = 0;
  /** Why it may lack requests, which rules out a pass. */
  doubt: string | undefined;
  /** The command has connected to the run's databases, has written to them, or has served requests itself. */
  hasDirectAccess = false;
  hasDirectWrites = false;
  isInProcess = false;
  hasParallelWorkers = false;
  /** The processes and threads of the tests, in the order of their first requests. */
  readonly workers: string[] = [];
  /** Those that tests in process have set. */
  variables = noVariables;

  /** `origin` is the application's, as the client saw it. @throws UsageError beyond the limit */
  add(
    origin: string,
    request: RawRequest,
    response: RawResponse | undefined,
    client?: string,
    observation?: Observation,
  ): void {
    const { method, path, body } = request;
    const type = String(response?.headers['content-type']);
    if (method === 'OPTIONS' || (isSafeMethod(method) && assetType.test(type))) {
      this.omitted++;
      return;
    }
    if (this.exchanges.length + this.leftOut.length >= maxRecordedRequests)
      throw new UsageError(
        `expected a recording of at most ${count(maxRecordedRequests)} requests; record fewer tests`,
      );
    const known = methods.find((one) => one === method);
    const isLarge = body !== undefined && body.length > maxRecordedBodyBytes;
    const isBinary = body !== undefined && !isUtf8(body);
    const text = body === undefined || isLarge ? '' : body.toString(isBinary ? 'latin1' : 'utf8');
    const [why] =
      Object.entries({
        'streams are not recorded': request.headers.upgrade !== undefined || type.includes('event-stream'),
        'its method is not supported': known === undefined,
        'its body is missing': body === undefined,
        [`its body ${overLimit}`]: isLarge,
        [`its body is nested more than ${maxNesting} levels deep (the nesting limit)`]: isJsonNestedTooDeeply(text),
        'its body is binary': isBinary && !/^multipart\//i.test(String(request.headers['content-type'])),
        'it got no response': response === undefined,
      }).find(([, applies]) => applies) ?? [];
    if (why !== undefined && observation?.isInProcess && observation.changes.size === 0) return;
    if (why !== undefined) this.leftOut.push({ method, path, why });
    else
      this.exchanges.push({
        request: {
          method: known!,
          path,
          headers: headersOf(request, origin),
          ...(text !== '' && { text }),
          ...(isBinary && { encoding: 'latin1' }),
        },
        response: {
          status: response!.status,
          headers: response!.headers as NonNullable<HttpResponse['headers']>,
          body: this.#bodyOf(response!, request),
        },
        client,
        ...(observation && { observation }),
      });
  }

  /** As templates see it: JSON, or else text. */
  #bodyOf({ headers, body }: RawResponse, { method, path }: RawRequest): Json | undefined {
    if (body === undefined) return undefined;
    try {
      const bytes = body.length > maxRecordedBodyBytes ? body : decompressed(body, headers);
      if (bytes.length > maxRecordedBodyBytes) throw tooLarge(overLimit);
      const content = contentOf(bytes, headers);
      return content.text ?? content.body;
    } catch (error) {
      if (!(error instanceof UnreadableBody)) throw error;
      this.notes.push(`no value was carried from ${routeOf({ method, path })}: ${error.message}`);
      return undefined;
    }
  }
}

function headersOf({ method, headers }: RawRequest, origin: string): Record<string, string> {
  const kept = Object.entries(headers).flatMap(([name, given]) => {
    const value = [given].flat().join(name === 'cookie' ? '; ' : ', ');
    // Tests that use the application's fixed port: a check against request forgery compares these headers with Host.
    const isCompared = [headers.origin, headers.referer].some((url) => `${url}/`.startsWith(`http://${value}/`));
    if (name === 'host' && isCompared && `http://${value}` !== origin) return [[name, value]];
    if (droppedHeader.test(name) || (name === 'if-none-match' && isSafeMethod(method))) return [];
    if (/^(accept \*\/\*|accept-language \*|user-agent (node|undici|curl\/.*))$/.test(`${name} ${value}`)) return [];
    const isOwn = (name === 'origin' || name === 'referer') && `${value}/`.startsWith(`${origin}/`);
    return [[name, isOwn ? value.slice(origin.length) || '/' : value]];
  });
  return Object.fromEntries(kept);
}
