import type { MockCall } from '../../../../../system-under-test/contract/role-state.ts';
import type { Endpoint, Role, Send } from '../../../../../system-under-test/contract/topology.ts';
import { resumePath, rewindPath, takePath } from '../../../../../system-under-test/define/mock/recorded-calls.ts';
import type { Webhook } from '../../../../../system-under-test/define/mock/routes.ts';
import type { Transport } from '../../../../client/transport.ts';
import type { RunningCluster } from '../../../../environments/cluster/environment.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { isFields } from '../../checker/items.ts';
import type { RowChange } from '../../checker/outcome.ts';

const timeoutMs = 10_000;

/** The calls of a mock as rows, which can be undone like those of a `TrackedDatabase`. */
export class TrackedMock {
  readonly #role: Role;
  readonly #endpoint: Endpoint;
  readonly #transport: Transport;
  /** Numbers of calls. */
  #initial = 0;
  #checkpoint = 0;

  private constructor(role: Role, running: RunningCluster) {
    this.#role = role;
    this.#endpoint = running.cluster.addressOf!(role.nodes[0]!)!;
    this.#transport = running.transport();
  }

  static async open(role: Role, running: RunningCluster): Promise<TrackedMock> {
    const mock = new TrackedMock(role, running);
    await mock.checkpoint();
    mock.#initial = mock.#checkpoint;
    return mock;
  }

  get name(): string {
    return this.#role.name;
  }

  get hasWebhooks(): boolean {
    return this.#role.webhooks !== undefined;
  }

  /** A call that only reads is a step, but no effect. */
  async changes(): Promise<RowChange[]> {
    return (await this.#calls())
      .slice(this.#checkpoint)
      .filter(({ method }) => method !== 'GET' && method !== 'HEAD')
      .map(({ route, path, headers, body, response }) => ({
        role: this.#role.name,
        table: route,
        after: { path, body, response },
        call: { idempotencyKey: this.#idempotencyKeyIn({ ...(isFields(body) && body), ...headers }) },
      }));
  }

  async checkpoint(): Promise<void> {
    this.#checkpoint = (await this.#calls()).length;
  }

  restore(): Promise<void> {
    return this.#post(`${rewindPath}?keep=${this.#checkpoint}`);
  }

  reset(): Promise<void> {
    this.#checkpoint = this.#initial;
    return this.restore();
  }

  holdWebhooks(): Promise<void> {
    return this.#post(`${rewindPath}?keep=Infinity`);
  }

  sendWebhooks(): Promise<void> {
    return this.#post(resumePath);
  }

  /** The held webhooks, which the caller sends in place of the mock. */
  async takeWebhooks(): Promise<Webhook[]> {
    if (!this.hasWebhooks) return [];
    return (await this.#send(this.#endpoint, { method: 'POST', path: takePath }))!.body as unknown as Webhook[];
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  #calls(): Promise<readonly MockCall[]> {
    return this.#role.recordedCalls!(this.#endpoint, this.#send);
  }

  #idempotencyKeyIn(fields: Readonly<Record<string, unknown>>): string | undefined {
    const name = Object.keys(fields).find(
      (one) => /idempoten/i.test(one) || this.#role.idempotencyHeaders?.includes(one),
    );
    return name && String(fields[name]);
  }

  async #post(path: string): Promise<void> {
    await this.#send(this.#endpoint, { method: 'POST', path });
  }

  readonly #send: Send = async (_, request) => {
    const reply = await this.#transport.send(this.#role.nodes[0]!, request, { timeoutMs });
    if (reply.kind === 'response') return reply;
    throw new EnvironmentError(`mock '${this.#role.name}' did not respond: ${reply.detail}`);
  };
}
