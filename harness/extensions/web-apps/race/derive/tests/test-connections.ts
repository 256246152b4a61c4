/** The proxies through which the test command reaches the run's databases. They only observe. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { serviceRoles } from '../../../../../../system-under-test/contract/topology.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { protocolOf, StatementProxy } from '../../../databases/proxy/statement-proxy.ts';
import type { Exchange, ProxiedConnection, ProxyListener } from '../../../databases/statements/exchange.ts';
import type { Testbed } from '../../application/testbed.ts';
import { forward, type Step } from '../../traffic/step.ts';
import { type Recorder, testsNode } from './recorder.ts';

export class TestConnections implements ProxyListener {
  readonly #testbed: Testbed;
  readonly #recorder: Recorder;
  readonly #proxy = new StatementProxy(this);
  readonly #servers: Server[] = [];
  readonly #steps = new WeakMap<Exchange, Step>();

  constructor(testbed: Testbed, recorder: Recorder) {
    this.#testbed = testbed;
    this.#recorder = recorder;
  }

  /** Resolves to their ports, by role. */
  async listen(): Promise<Map<string, number>> {
    const { topology } = this.#testbed;
    const { running } = this.#testbed.processes;
    const ports = new Map<string, number>();
    for (const role of serviceRoles(topology)) {
      const link = { from: testsNode, to: role.nodes[0]! };
      const endpoint = { ...running.cluster.addressOf!(link.to)!, login: role.proxyLogin };
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        socket.on('error', () => undefined);
        void this.#recorder.onConnection().then(() => this.#proxy.accept(link, protocolOf(role), socket, endpoint));
      });
      this.#servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      ports.set(role.name, (server.address() as AddressInfo).port);
    }
    return ports;
  }

  close(): void {
    for (const server of this.#servers) server.close();
    this.#proxy.close();
  }

  onExchange(exchange: Exchange): void {
    const step = this.#testbed.traffic.classify(exchange, 'unknown');
    this.#steps.set(exchange, step);
    if (step.sql[0]?.startsWith('create database', 'drop database', 'alter database'))
      exchange.delay(this.#recorder.disconnectFor(step));
    forward(step);
  }

  onReply(exchange: Exchange): void {
    this.#recorder.onTestStep(this.#steps.get(exchange)!);
  }

  onChange(connection: ProxiedConnection): void {
    if (connection.isClosed) this.#recorder.states.onClose(connection);
  }

  onUnreadable({ link }: ProxiedConnection, why: string): void {
    this.#recorder.failure.abort(new UsageError(`--record: cannot read the tests' connection to ${link.to}: ${why}`));
  }
}
