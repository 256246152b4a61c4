/** Follows redirects between the nodes of a cluster, and decides what they imply about the request. */
import type { HttpRequest, HttpResponse, RequestTarget } from '../contract/http.ts';
import { type NodeContext, OperationError } from '../contract/operation.ts';
import { type Context, type Program, responseVariables } from './compiler.ts';

const redirectStatuses = [301, 302, 303, 307, 308];
const maxRedirects = 8;

export interface Exchange<Response> {
  /** The last response. */
  readonly response: Response;
  /** Set if the response is a redirect that was neither followed nor handled. */
  readonly unfollowed?: Unfollowed;
}

interface Unfollowed {
  /** Why, and what to do. */
  readonly message: string;
  /** False if the redirect may point to the result of the request, as after a form. */
  readonly asksToRepeat: boolean;
}

/** Whether the system's definition has its own interpretation of a redirect. */
type Handles = (response: HttpResponse) => Promise<boolean>;

/** An error that no definition expects. A condition that also holds for it is a catch-all. */
const unexpectedError: HttpResponse = { status: 599, headers: {}, body: undefined };

/** Whether the first condition that holds is about this response, unlike `true` or `status != 200`. */
export async function hasRuleFor(
  response: HttpResponse,
  conditions: readonly Program<unknown>[],
  variables: Context,
): Promise<boolean> {
  for (const condition of conditions) {
    // A condition may be unable to parse a body that it was not written for.
    const holdsFor = async (given: HttpResponse): Promise<boolean> =>
      (await condition({ ...variables, ...responseVariables(given) }).catch(() => false)) === true;
    if (await holdsFor(response)) return !(await holdsFor(unexpectedError));
  }
  return false;
}

type RedirectContext = Pick<NodeContext, 'node' | 'http' | 'locate'>;

/** The hops of one request. */
export class Redirects {
  readonly #context: RedirectContext;
  readonly #handles: Handles | undefined;
  /** True if the last response cannot rule out an effect: it is a redirect, or one may have pointed to the result. */
  mayHaveHappened = false;
  #hops = 0;

  constructor(context: RedirectContext, handles?: Handles) {
    this.#context = context;
    this.#handles = handles;
  }

  /**
   * If true, a failure to connect proves nothing: a node may forward a request, lose the response, and redirect it too.
   * Vault's standbys do.
   */
  get wasFollowed(): boolean {
    return this.#hops > 0;
  }

  /** Rejects if `send` does. The method, headers and body are the same on every hop. */
  async follow<Request extends HttpRequest, Response extends HttpResponse>(
    request: Request,
    send: (request: Request, node: string) => Promise<Response>,
  ): Promise<Exchange<Response>> {
    let at: RequestTarget = { node: this.#context.node, path: request.path };
    let response = await send(request, at.node);
    while (redirectStatuses.includes(response.status) && !(await this.#handles?.(response))) {
      const next = this.#next(request.method, at, response);
      if ('message' in next) {
        this.mayHaveHappened = true;
        return { response, unfollowed: next };
      }
      at = next;
      this.#hops++;
      response = await send({ ...request, path: at.path, isRedirected: true }, at.node);
    }
    return { response };
  }

  /** For callers without rules. @throws OperationError if a redirect asks to repeat the request, but cannot be followed */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { response, unfollowed } = await this.follow(request, (hop, node) => this.#context.http(hop, node));
    if (unfollowed?.asksToRepeat) throw new OperationError(unfollowed.message);
    return response;
  }

  /** Adds the first node to an error of a later hop, because the history names only the last. */
  describe(error: string): string {
    return this.wasFollowed ? `${error}, after a redirect from ${this.#context.node}` : error;
  }

  #next(method: string, from: RequestTarget, { status, headers }: HttpResponse): RequestTarget | Unfollowed {
    const location = headers?.location;
    const hasLocation = typeof location === 'string' && location !== '';
    const to = hasLocation ? this.#context.locate?.(location, from) : undefined;
    const isElsewhere = hasLocation && to?.node !== from.node && isSameResource(to?.path ?? location, from.path);
    const asksToRepeat = status >= 307 || (status !== 303 && isElsewhere);
    // Frameworks use 302 by default, both to move a request and to point to its result.
    this.mayHaveHappened ||= !asksToRepeat || status === 302;

    const stop = (why: string): Unfollowed => ({ message: `HTTP ${status} ${why}`, asksToRepeat });
    const addRule = `handle status ${status} in 'answers'`;
    if (!hasLocation) return stop(`has no single Location header to follow: send one, or ${addRule}`);
    if (to === undefined)
      return stop(
        `redirects to ${hostOf(location)}, which is not the address of a node, so it was not followed: make the nodes advertise the addresses that faultline knows, or ${addRule}`,
      );
    if (!asksToRepeat && method !== 'GET' && method !== 'HEAD')
      return stop(
        `was not followed, because the ${method} may already have taken effect: redirect with 307 to have it repeated, or ${addRule}`,
      );
    return this.#hops < maxRedirects ? to : stop(`was not followed, because ${maxRedirects} redirects preceded it`);
  }
}

const anyOrigin = 'http://node.invalid';

const parse = (location: string): URL | undefined =>
  URL.canParse(location, anyOrigin) ? new URL(location, anyOrigin) : undefined;

/** Servers may encode the path again, and reorder the query. */
function isSameResource(one: string, other: string): boolean {
  const [a, b] = [one, other].map((location) => {
    const url = parse(location);
    url?.searchParams.sort();
    const path = url?.pathname.replaceAll(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
    return url && `${path}?${url.searchParams}`;
  });
  return a !== undefined && a === b;
}

/** The rest of a URL may hold credentials. */
function hostOf(location: string): string {
  const url = parse(location);
  if (url === undefined || url.host === '') return 'an invalid URL';
  return url.origin === anyOrigin ? "a path outside the node's URL" : url.host;
}
