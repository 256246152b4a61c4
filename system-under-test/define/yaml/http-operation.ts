import { httpError } from '../../contract/client-errors.ts';
import type { HttpRequest, HttpResponse } from '../../contract/http.ts';
import { brief, type Json } from '../../contract/json.ts';
import { isNestedTooDeeply, maxNesting } from '../../contract/nesting.ts';
import {
  type Misreading,
  type NoResponse,
  type Operation,
  type OperationContext,
  OperationError,
  type Origin,
  operationName,
  type Seen,
} from '../../contract/operation.ts';
import { type Context, MissingValueError, responseVariables } from '../compiler.ts';
import { excerpt } from '../excerpt.ts';
import { argumentsOf, formOf, type OperationName, parseResult, withRequestId } from '../operation-forms.ts';
import { type Exchange, Redirects } from '../redirects.ts';
import type { CompiledStep, Reading } from './compiled-file.ts';
import { nullListHint, roundedNumberHint } from './distorted-results.ts';
import type { NumericStrings } from './numeric-strings.ts';
import type { VersionedSeen } from './versions.ts';

/** An operation's arguments and result, independent of the requests that implement it. */
export interface OperationSignature {
  readonly argumentsOf: (operation: Operation) => Context;
  /** A description of the result that `ok` must produce. Absent if any value is accepted. */
  readonly gives?: string | undefined;
  /** The result holds identifiers that the server chose, so a string such as "39" is not a misread number. */
  readonly givesIdentifiers?: boolean;
  /** The result has lists, which a null in the response can distort. */
  readonly givesLists?: boolean;
  /** Any value is accepted, but checkers read it. */
  readonly recordsAnyValue?: boolean;
  /** Returns undefined if the value is not a valid result of the operation. */
  readonly parseResult: (operation: Operation, given: Json) => Seen | undefined;
}

export const signatureOf = (name: OperationName): OperationSignature => ({
  argumentsOf,
  gives: formOf(name).gives,
  givesIdentifiers: name === 'idempotent-effects' || name === 'job-status',
  givesLists: /^(set-read|list-txn|scan-.*|idempotent-effects|job-status)$/.test(name),
  parseResult: (operation, given) => parseResult(name, operation, given),
});

/** For an operation of a user-defined workload: the result is recorded unchanged. */
export const customSignature: OperationSignature = {
  argumentsOf: (operation) => withRequestId({ key: operation.key ?? null, value: operation.value ?? null }, operation),
  recordsAnyValue: true,
  parseResult: (_, given) => (given === null ? {} : { value: given }),
};

/** An operation defined in a system file: a sequence of requests, each with rules that interpret its response. */
export class HttpOperation {
  readonly #signature: OperationSignature;
  readonly #steps: readonly CompiledStep[];
  /** Variables available to every expression: options and secrets. */
  readonly #globals: Context;
  /** Shared by all operations of the system. */
  readonly #texts: NumericStrings;

  constructor(signature: OperationSignature, steps: readonly CompiledStep[], globals: Context, texts: NumericStrings) {
    this.#signature = signature;
    this.#steps = steps;
    this.#globals = globals;
    this.#texts = texts;
  }

  /** `scoped` is the same operation with the run's key prefix applied. `more` are further arguments. */
  async perform(
    operation: Operation,
    scoped: Operation,
    context: OperationContext,
    more?: Context,
  ): Promise<VersionedSeen> {
    const args = { ...this.#signature.argumentsOf(scoped), ...more };
    this.#texts.write(operation.value ?? null);
    let names = noNames;
    /** True while no completed request has had a visible effect. */
    let hadNoEffect = true;
    /** The first completed request that must not be sent again. */
    let applied: CompiledStep | undefined;
    for (let at = 0; ; ) {
      const step = this.#steps[at]!;
      const known = names === noNames ? args : { ...args, ...names };
      const redirects = new Redirects(context, (redirect) =>
        step.rules.handle(redirect, { ...known, ...this.#globals }),
      );
      const exchange = await this.#send(step, known, context, redirects, hadNoEffect);
      const { response } = exchange;
      hadNoEffect &&= step.harmless || !redirects.mayHaveHappened;
      const reading = await this.#interpret(step, known, exchange);
      const origin = originOf(step, response, reading.place);
      switch (reading.outcome) {
        case 'ok': {
          const seen = { ...this.#resultOf(operation, response, reading, origin), origin };
          return reading.version === undefined ? seen : { ...seen, version: reading.version };
        }
        case 'failed':
        case 'unknown': {
          const text = exchange.unfollowed?.message ?? httpError(response.status, excerpt(reading.value));
          const didNotHappen = reading.outcome === 'failed' && hadNoEffect;
          const isUnlisted = reading.outcome === 'unknown' && !reading.hasCondition;
          const misread = isUnlisted ? ifSuccessful(response) : undefined;
          throw new OperationError(redirects.describe(text), { didNotHappen, origin, misread });
        }
        case 'next':
          names = { ...names, ...reading.value };
          hadNoEffect &&= step.harmless;
          if (!step.isRepeatable) applied ??= step;
          at++;
          break;
        case 'again':
          if (applied !== undefined) throw unknown(whyNotRepeated(reading.place, applied), origin, 'unreadable');
          // The rule describes only the last hop.
          if (redirects.mayHaveHappened && !step.isRepeatable)
            throw new OperationError(redirects.describe(httpError(response.status, 'not repeated')), { origin });
          names = noNames;
          at = 0;
          break;
      }
    }
  }

  async #send(
    step: CompiledStep,
    known: Context,
    context: OperationContext,
    redirects: Redirects,
    hadNoEffect: boolean,
  ): Promise<Exchange<HttpResponse>> {
    let request: HttpRequest;
    try {
      request = await step.request({ ...known, ...this.#globals });
    } catch (error) {
      const why = error instanceof MissingValueError ? 'not sent' : 'cannot build the request';
      const origin = { ...step.places, status: 0, rule: step.places.path };
      throw new OperationError(`${why}: ${(error as Error).message}`, {
        didNotHappen: hadNoEffect,
        origin,
        cause: error,
      });
    }
    try {
      return await redirects.follow(request, (hop, node) => context.http(hop, node));
    } catch (error) {
      const { notSent, message, misread } = error as NoResponse;
      const didNotHappen = hadNoEffect && (step.harmless || (notSent && !redirects.wasFollowed));
      throw new OperationError(redirects.describe(message), { didNotHappen, misread, cause: error });
    }
  }

  /**
   * Only a catch-all can match a redirect that was not followed. It may take the redirect for a success, unless that
   * asks for the request to be repeated.
   */
  async #interpret(
    step: CompiledStep,
    known: Context,
    { response, unfollowed }: Exchange<HttpResponse>,
  ): Promise<NonNullable<Reading>> {
    if (unfollowed === undefined) return this.#read(step, known, response);
    const reading = await this.#read(step, known, response).catch(() => undefined);
    const isSuccess = reading?.outcome === 'next' || (reading?.outcome === 'ok' && !reading.needsFields);
    if (isSuccess && !unfollowed.asksToRepeat) return reading;
    const outcome = unfollowed.asksToRepeat && reading?.outcome !== 'unknown' ? 'failed' : 'unknown';
    return { outcome, place: step.places.path, needsFields: false, hangsOnBody: false };
  }

  async #read(step: CompiledStep, known: Context, response: HttpResponse): Promise<NonNullable<Reading>> {
    const { rules, places } = step;
    const { status } = response;
    if (isNestedTooDeeply(response.body))
      throw unknown(
        `HTTP ${status}: the response is nested more than ${maxNesting} levels deep (the nesting limit)`,
        originOf(step, response),
        misreadingOf(response),
      );
    let reading: Reading;
    try {
      reading = await rules.read({ ...known, ...responseVariables(response), ...this.#globals });
    } catch (error) {
      const rule = rules.blame(error) ?? places.path;
      throw unknown(
        `${rule}: HTTP ${status}: ${(error as Error).message}`,
        originOf(step, response, rule),
        misreadingOf(response),
        error,
      );
    }
    if (reading === undefined || reading === null)
      throw unknown(
        `HTTP ${status}, which matches no rule: ${excerpt(responseVariables(response).body)}`,
        originOf(step, response),
        ifSuccessful(response),
      );
    // A missing field may be due to truncation, which would make a success look like a rejection.
    if (response.unframed && status < 300 && reading.hangsOnBody)
      throw unknown(
        `${reading.place}: cannot be evaluated on ${describeContent(response)}`,
        originOf(step, response, reading.place),
        'truncated',
      );
    return reading;
  }

  #resultOf(
    operation: Operation,
    response: HttpResponse,
    { value, place, needsFields }: Extract<NonNullable<Reading>, { outcome: 'ok' | 'failed' | 'unknown' | 'again' }>,
    origin: Origin,
  ): Seen {
    const { gives, givesIdentifiers, givesLists, recordsAnyValue, parseResult } = this.#signature;
    const misread = (why: string): OperationError => unknown(`${place}: ${why}`, origin, misreadingOf(response));
    // A missing field in a non-JSON body is not an observation: the body may be an error page, or truncated by a kill.
    // Only the status (404) can show that a value is absent.
    const isGuess = value === undefined || (needsFields && response.status !== 404);
    if (response.body === undefined && (gives !== undefined || (recordsAnyValue && needsFields)) && isGuess)
      throw misread(`ok needs a field of ${describeContent(response)}`);
    const mayBeRounded = (gives !== undefined || recordsAnyValue) && this.#steps.some((step) => step.convertsNumbers);
    const distortion =
      (givesLists ? nullListHint(value, response.body) : undefined) ??
      (mayBeRounded ? roundedNumberHint(value) : undefined);
    if (distortion !== undefined) throw misread(`${operationName(operation)} returned ${distortion}`);
    const understood = parseResult(operation, value ?? null);
    const text =
      gives === undefined || givesIdentifiers ? undefined : this.#texts.findUnwritten(understood?.value ?? null);
    if (text !== undefined)
      throw misread(
        `${operationName(operation)} returned the string "${text}", which was never written: convert it with $number`,
      );
    if (understood !== undefined) return understood;
    throw misread(`${operationName(operation)} must return ${gives}; got ${brief(value ?? null)}`);
  }
}

const noNames: Readonly<Record<string, Json>> = {};

const originOf = ({ places }: CompiledStep, { status }: HttpResponse, rule = places.path): Origin => ({
  status,
  rule,
  path: places.path,
  body: places.body,
});

const unknown = (message: string, origin: Origin, misread: Misreading | undefined, cause?: unknown): OperationError =>
  new OperationError(message, { origin, misread, cause });

const whyNotRepeated = (rule: string, { places }: CompiledStep): string =>
  `${rule}: 'again' would repeat the request at ${places.path}, which may have had an effect: mark that request 'harmless' if it never has one, or else replace 'again' with 'unknown'`;

const misreadingOf = ({ unframed }: HttpResponse): Misreading => (unframed ? 'truncated' : 'unreadable');

/** An error status needs no rule, because its outcome is unknown by default. */
const ifSuccessful = (response: HttpResponse): Misreading | undefined =>
  response.status >= 200 && response.status < 300 ? misreadingOf(response) : undefined;

const describeContent = ({ status, text, unframed }: HttpResponse): string =>
  unframed
    ? `HTTP ${status}, whose body is delimited by connection close and may be truncated: the server should send Content-Length`
    : `HTTP ${status}, whose body is not JSON: ${excerpt(text ?? 'invalid UTF-8')}`;
