import type { RowChange } from '../../checkers/races/outcome.ts';
import type { MockCall } from '../../system-under-test/contract/role-state.ts';
import type { Endpoint, Role, Send } from '../../system-under-test/contract/topology.ts';
import { resumePath, rewindPath } from '../../system-under-test/define/mock/recorded-calls.ts';
import type { Transport } from '../client/transport.ts';
import type { RunningCluster } from '../cluster/environment.ts';
import { EnvironmentError } from '../support/errors.ts';

const timeoutMs = 10_000;

/** The calls of a mock as rows, which can be undone like those of a `TrackedDatabase`. */
export class TrackedMock {
  readonly #role: Role;
  readonly #endpoint: Endpoint;
  readonly #transport: Transport;
  readonly #calledRoutes = new Set<string>();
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

  /** A call that only reads is a step, but no effect. */
  async changes(): Promise<RowChange[]> {
    return (await this.#calls())
      .slice(this.#checkpoint)
      .filter(({ method }) => method !== 'GET' && method !== 'HEAD')
      .map(({ route, path, body, response }) => ({
        role: this.#role.name,
        table: route,
        after: { path, body, response },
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

  /** Describes the webhooks of the routes that were called since the last time. */
  takeWebhooks(): string[] {
    const { name, webhooks = [] } = this.#role;
    const due = webhooks.filter(({ route }) => this.#calledRoutes.has(route));
    this.#calledRoutes.clear();
    return [...new Set(due.map(({ path }) => `${path} of ${name}`))];
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  async #calls(): Promise<readonly MockCall[]> {
    const calls = await this.#role.recordedCalls!(this.#endpoint, this.#send);
    for (const { route } of calls) this.#calledRoutes.add(route);
    return calls;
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
