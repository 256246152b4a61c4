import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import type { RaceLine } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import type { Statement } from '../../databases/statements/exchange.ts';
import type { RaceAnswer } from '../../system/race.ts';
import { sourceFieldsOf } from '../sources/locations.ts';
import type { Step } from '../traffic/step.ts';

/** What is behind the line of a statement. */
export interface SentStatement {
  /** An index into the lines. */
  readonly line: number;
  /** The line that has its reply, which is a later one if it had to wait. */
  repliedAt: number;
  readonly lane: number;
  readonly step: Step;
  readonly statement: Statement;
  readonly isInTransaction: boolean;
}

/** What an execution shows in its lanes. Few are ever shown, so the lines are built and redacted on demand. */
export class Transcript {
  readonly sent: SentStatement[] = [];
  readonly #entries: ((redactor: Redactor) => RaceLine)[] = [];
  readonly #waiting = new Set<Step['exchange']>();

  lines(redactor: Redactor): RaceLine[] {
    // A later line may show that a value of an earlier one is a credential.
    for (const entry of this.#entries) entry(redactor);
    return this.#entries.map((entry) => entry(redactor));
  }

  /** Returns the function that adds the response. */
  request(request: number, isRetry: boolean): (answer: RaceAnswer) => void {
    let text = 'the request is sent';
    let user: RaceAnswer['user'];
    this.#entries.push((redactor) => ({
      request,
      kind: 'request',
      text: redactor.text(isRetry ? `retry: ${text}` : text),
      user: user?.(),
    }));
    return (answer) => {
      text = answer.request;
      user = answer.user;
      this.#entries.push((redactor) => ({ request, kind: 'response', text: responseText(answer, redactor) }));
    };
  }

  step(request: number, step: Step): void {
    const { exchange, opening = [], role, queue } = step;
    const { reply } = exchange;
    const { isInTransaction } = exchange.connection;
    // The statements of a library are long, and the job's lane shows what matters.
    const isOfLibrary = queue?.use === 'enqueue' && queue.isPure && queue.queue.format.custom === undefined;
    const own = isOfLibrary ? [{ text: `enqueue in ${queue.queue.format.name}`, parameters: [] }] : exchange.statements;
    const statements = [...opening, ...own];
    for (const [at, statement] of statements.entries()) {
      const result = at === statements.length - 1 && (!isOfLibrary || reply?.isError) ? reply?.summary : undefined;
      const line = this.#entries.length;
      if (at >= opening.length)
        this.sent.push({ line, repliedAt: line, lane: request, step, statement, isInTransaction });
      this.#entries.push((redactor) => ({
        request,
        kind: 'statement',
        role,
        ...redactor.statement({ ...statement, result }),
        ...sourceFieldsOf(statement, redactor),
      }));
    }
    if (reply !== undefined) return;
    this.#waiting.add(exchange);
    this.note(request, 'wait', `waits in ${role}`);
  }

  resume(request: number, { exchange }: Step): void {
    if (!this.#waiting.has(exchange)) return;
    for (const one of this.sent) if (one.step.exchange === exchange) one.repliedAt = this.#entries.length;
    const shown = {
      text: 'the wait ends',
      parameters: [],
      result: defined(exchange.reply, 'the server has replied').summary,
    };
    this.#entries.push((redactor) => ({ request, kind: 'wait', ...redactor.statement(shown) }));
  }

  note(request: number, kind: RaceLine['kind'], text: string): void {
    this.#entries.push(() => ({ request, kind, text }));
  }
}

export const responseText = ({ status, body }: Pick<RaceAnswer, 'status' | 'body'>, redactor: Redactor): string =>
  `${typeof status === 'number' ? `HTTP ${status}` : 'no response:'} ${redactor.excerpt(body)}`.trim();
