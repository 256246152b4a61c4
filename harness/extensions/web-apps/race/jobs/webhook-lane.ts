import type { Redactor, StateReaders } from '../../../../../system-under-test/contract/application.ts';
import type { Webhook } from '../../../../../system-under-test/define/mock/routes.ts';
import type { RaceAnswer } from '../../system/race.ts';
import { Lane, type Origin } from '../execution/lane.ts';

const maxAttempts = 3;

/** A mock's webhook in one execution. The harness sends it in place of the mock, and likewise repeats it if it is rejected. */
export class WebhookLane extends Lane {
  declare readonly origin: Origin;
  readonly webhook: Webhook;

  constructor(request: number, node: string, origin: Origin, webhook: Webhook) {
    super(request, node, origin);
    this.webhook = webhook;
  }

  async send(http: StateReaders['http'], redactor: Redactor): Promise<RaceAnswer> {
    const { method, path } = this.webhook.request;
    const request = `${method} ${redactor.text(path)}`;
    try {
      const { status, body = null } = await http(this.webhook.request);
      return { kind: status < 300 ? 'ok' : 'failed', request, status, body };
    } catch (error) {
      return { kind: 'unknown', request, body: (error as Error).message };
    }
  }

  get awaitsRetry(): boolean {
    return super.isDone && this.answer!.kind !== 'ok' && this.attempts < maxAttempts;
  }

  override get isDone(): boolean {
    return super.isDone && !this.awaitsRetry;
  }
}
