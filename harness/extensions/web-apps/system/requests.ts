/** Performs one kind of request of the load. */
import type { DeclaredRequest, RequestChoice } from '../../../../system-under-test/contract/application.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import {
  didNotHappen,
  type ErrorDetails,
  NoResponse,
  OperationError,
  type Seen,
} from '../../../../system-under-test/contract/operation.ts';
import { type Compiler, EvaluationError, type Program } from '../../../../system-under-test/define/compiler.ts';
import type { AppRequest, AppResponse, RequestTools } from '../../../../system-under-test/define/setup/definition.ts';
import type { Http } from '../../../../system-under-test/define/setup/http-session.ts';
import { randomValues } from '../../../../system-under-test/define/setup/random-values.ts';
import type { Redaction } from '../../../../system-under-test/define/setup/redaction.ts';
import {
  type BuiltRequest,
  baseContext,
  compileClient,
  compileRequest,
  type Names,
  type RunScope,
} from '../../../../system-under-test/define/setup/request-template.ts';
import type { Field } from '../../../../system-under-test/define/source.ts';
import { userCall } from '../../../../system-under-test/define/uncaught-errors.ts';
import type { ValidRequest } from './fields.ts';
import { type Classify, compileRules, FailureStreak } from './outcomes.ts';

/** One attempt. `sent` and `exchanges` grow while it runs. */
export interface Attempt {
  sent?: BuiltRequest;
  readonly exchanges: AppResponse[];
}

/** A request with all its values, so that a retry sends the same. */
interface Prepared {
  readonly shown: object;
  /** Resolves to the response that decides the outcome. */
  send(http: Http, attempt: Attempt): Promise<AppResponse>;
}

export interface CompiledRequest extends DeclaredRequest {
  readonly place: string;
  readonly isFunction: boolean;
  readonly classify: Classify;
  prepare(scope: RunScope, choice: RequestChoice): Promise<Prepared>;
}

/** @throws the source's error */
export function compileLoadRequest(
  compiler: Compiler,
  name: string,
  given: ValidRequest,
  names: Names,
  field: Field = ['requests', name],
): CompiledRequest {
  const { weight, retries, answers } = given;
  const common = {
    name,
    weight,
    retries,
    place: compiler.placeOf(field),
    classify: compileRules(compiler, field, answers),
  };
  if ('send' in given) {
    const client = compileClient(compiler, field, given.client, names.setup);
    const headers = compiler.template(['headers'], names.headers, []) as Program<AppRequest['headers']>;
    return { ...common, needs: [], isFunction: true, prepare: prepareFunction(given.send, client, headers, names) };
  }
  const { needs, build } = compileRequest(compiler, field, given, names);
  return {
    ...common,
    needs,
    isFunction: false,
    async prepare(scope, choice) {
      const built = await build(scope, randomValues(choice, scope.prefix));
      return {
        shown: built.request,
        async send(http, attempt) {
          attempt.sent = built;
          return { ...(await scope.session.send(built.request, http)), ...built };
        },
      };
    },
  };
}

const prepareFunction =
  (
    send: (tools: RequestTools) => unknown,
    fillClient: Program<string | undefined>,
    fillHeaders: Program<AppRequest['headers']>,
    names: Names,
  ): CompiledRequest['prepare'] =>
  async (scope, choice) => {
    const { session, responses, globals, prefix } = scope;
    const picking = randomValues(choice, `${prefix}pick`);
    const client = await fillClient(baseContext(scope, picking));
    const headers = await fillHeaders(globals);
    const picked = new Map(names.requests.map((name) => [name, responses.pickRecent(name, client, picking)]));
    function earlier(name: string): AppResponse {
      const response = responses.setup[name] ?? picked.get(name);
      if (response !== undefined) return response;
      const known = [...names.setup, ...names.requests].join(', ');
      throw didNotHappen(
        picked.has(name) ? `no ${name} has succeeded yet` : `earlier: expected one of ${known}, found '${name}'`,
      );
    }
    return {
      shown: { client },
      async send(http, attempt) {
        async function exchange(given: AppRequest): Promise<AppResponse> {
          const request = {
            ...(client !== undefined && { client }),
            ...given,
            headers: { ...headers, ...given.headers },
          };
          attempt.sent = { request };
          const response = await session.send(request, http);
          attempt.exchanges.push(response);
          return response;
        }
        const tools = { ...randomValues(choice, prefix), http: exchange, earlier, options: globals.options };
        const returned = await userCall(() => send(tools));
        const response = attempt.exchanges.find((one) => one === returned) ?? attempt.exchanges.at(-1);
        if (response === undefined) throw new Error('the function sent no request; it must await http()');
        return response;
      },
    };
  };

/** One kind of request in one run. */
export class LoadRequest {
  readonly #compiled: CompiledRequest;
  readonly #scope: RunScope;
  readonly #streak = new FailureStreak();
  /** By seed, until the last attempt. */
  readonly #prepared = new Map<number, Promise<Prepared>>();

  constructor(compiled: CompiledRequest, scope: RunScope) {
    this.#compiled = compiled;
    this.#scope = scope;
  }

  get mistake(): string | undefined {
    const { mistake } = this.#streak;
    return mistake && `${this.#compiled.place}: the request ${mistake}`;
  }

  async prepare(choice: RequestChoice): Promise<Json> {
    const { shown } = await this.#prepare(choice).catch(() => ({ shown: {} }));
    const fields = Object.entries({ ...shown, retry: choice.retry }).filter(([, value]) => value !== undefined);
    return Object.fromEntries(fields.map(([name, value]) => [name, this.#scope.redaction.value(value)]));
  }

  async perform(choice: RequestChoice, http: Http): Promise<Seen> {
    const { name, retries } = this.#compiled;
    const { responses, redaction } = this.#scope;
    const attempt: Attempt = { exchanges: [] };
    let mayBeRetried = false;
    try {
      const prepared = await this.#prepare(choice).catch((error: Error) => {
        this.#streak.failed(undefined, error.message);
        throw didNotHappen(`not sent: ${error.message}`);
      });
      const response = await prepared.send(http, attempt);
      await this.#requireSuccess(response);
      this.#streak.succeeded();
      responses.addSuccess(name, choice.seed, response);
      return { result: this.#resultOf(response, attempt) };
    } catch (error) {
      const message = errorText(error, redaction);
      if (isUnreadable(error)) this.#streak.failed(undefined, message);
      const isDefinite = (error as ErrorDetails | undefined)?.didNotHappen === true;
      if (!isDefinite && attempt.sent !== undefined) responses.addUnknown(name, choice.seed, attempt.sent);
      mayBeRetried = (choice.retry ?? 0) < retries && !(error instanceof Refusal);
      const misread = error instanceof EvaluationError ? 'unreadable' : (error as ErrorDetails | undefined)?.misread;
      // biome-ignore lint/style/useErrorCause: the original error may contain secrets
      throw new OperationError(message, { didNotHappen: isDefinite, misread });
    } finally {
      if (!mayBeRetried) this.#prepared.delete(choice.seed);
    }
  }

  #prepare(choice: RequestChoice): Promise<Prepared> {
    if (!this.#prepared.has(choice.seed)) this.#prepared.set(choice.seed, this.#compiled.prepare(this.#scope, choice));
    return this.#prepared.get(choice.seed)!;
  }

  async #requireSuccess(response: AppResponse): Promise<void> {
    const { redaction, globals } = this.#scope;
    const { kind, reason } = await this.#compiled.classify(response, globals);
    if (kind === 'ok') return;
    const { status, body, request } = response;
    const answer = `HTTP ${status} ${redaction.excerpt(body)}${reason === undefined ? '' : ` (${reason})`}`.trim();
    const exchange = `${request.method ?? 'GET'} ${redaction.text(request.path)}: ${answer}`;
    this.#streak.failed(status, exchange);
    const message = this.#compiled.isFunction ? exchange : answer;
    throw kind === 'failed' ? new Refusal(message, { didNotHappen: true }) : new OperationError(message);
  }

  #resultOf({ status, body }: AppResponse, { exchanges }: Attempt): Json {
    const { redaction } = this.#scope;
    if (!this.#compiled.isFunction) return { status, body: redaction.value(body) };
    return {
      exchanges: exchanges.map(({ request: { method = 'GET', path, body: sent, text, form }, status, body }) => ({
        method,
        path: redaction.text(path),
        status,
        response: redaction.value(body),
        ...((sent ?? text ?? form) !== undefined && { body: redaction.value(sent ?? text ?? form) }),
      })),
    };
  }
}

export function errorText(error: unknown, redaction: Redaction): string {
  const text = error instanceof Error ? error.message : String(error);
  return (error instanceof NoResponse && plainErrors[text]) || redaction.text(text);
}

export const isUnreadable = (error: unknown): boolean =>
  error instanceof NoResponse && /^(too-large|unreadable):/.test(error.message);

const plainErrors: Readonly<Partial<Record<string, string>>> = {
  'no-address': 'the server was down',
  refused: 'connection refused',
  reset: 'connection closed without a response',
};

class Refusal extends OperationError {}
