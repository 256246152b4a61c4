/** Decides what a response means, and notices a request whose responses suggest a mistake. */
import type { Compiler, Context } from '../../../../system-under-test/define/compiler.ts';
import type { AppResponse } from '../../../../system-under-test/define/setup/definition.ts';
import { isHtmlPage } from '../../../../system-under-test/define/setup/redaction.ts';
import type { Field } from '../../../../system-under-test/define/source.ts';
import type { ValidRequest } from './fields.ts';

export interface Outcome {
  readonly kind: 'ok' | 'failed' | 'unknown';
  /** From the rule that matched. */
  readonly reason?: string;
  /** Only the status decided. */
  readonly isDefault?: true;
}

export type Classify = (response: AppResponse, globals: Context) => Promise<Outcome>;

/** @throws the source's error */
export function compileRules(compiler: Compiler, field: Field, answers: ValidRequest['answers']): Classify {
  const rules = answers.map(({ when, ok, failed, unknown }, at) => {
    const reason = failed ?? unknown;
    const kind = ok ? 'ok' : failed === undefined ? 'unknown' : 'failed';
    const outcome: Outcome = { kind, ...(typeof reason === 'string' && { reason }) };
    return { matches: compiler.onResponse([...field, 'answers', at, 'when'], when), outcome };
  });
  return async ({ status, headers, body, request }, globals) => {
    for (const { matches, outcome } of rules)
      if ((await matches({ status, headers, body, ...globals })) === true) return outcome;
    // A single-page application serves its page for every unknown path.
    const isApiCall = (request.method ?? 'GET') !== 'GET' && request.form === undefined;
    if (status < 300 && isApiCall && isHtmlPage(body))
      return {
        kind: 'unknown',
        reason: "an HTML page, so the path may be wrong; if it is right, add a rule to 'answers'",
      };
    const kind = status >= 200 && status < 300 ? 'ok' : status >= 400 && status < 500 ? 'failed' : 'unknown';
    return { kind, isDefault: true };
  };
}

/** These depend on the data or on an outage, so a later attempt may well succeed. */
const temporaryStatuses = [402, 409, 410, 412, 423, 425, 429, 502, 503, 504];
const minSuspicious = 20;

/** The responses to one request, until the first success. */
export class FailureStreak {
  #hasSucceeded = false;
  #count = 0;
  #example = '';

  succeeded(): void {
    this.#hasSucceeded = true;
  }

  /** `status` is undefined if the request could not be built, or its response not be read. */
  failed(status: number | undefined, description: string): void {
    if (status !== undefined && temporaryStatuses.includes(status)) return;
    this.#count++;
    this.#example = description;
  }

  get mistake(): string | undefined {
    if (this.#hasSucceeded || this.#count < minSuspicious) return undefined;
    return `never succeeded, and failed ${this.#count} times, last with ${this.#example}`;
  }
}
