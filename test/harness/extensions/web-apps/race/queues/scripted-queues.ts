/** Sends constructed statements through `Queues`, as the traffic of an application would. */

import type { Data, RowChange } from '../../../../../../harness/extensions/web-apps/checker/outcome.ts';
import type {
  Exchange,
  Statement,
} from '../../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { writesAll } from '../../../../../../harness/extensions/web-apps/databases/tracking/access.ts';
import { Queues } from '../../../../../../harness/extensions/web-apps/race/queues/queues.ts';
import { type Sender, type Step, stepOf } from '../../../../../../harness/extensions/web-apps/race/traffic/step.ts';
import type { Topology } from '../../../../../../system-under-test/contract/topology.ts';

const topology = {
  roles: [
    { name: 'store', nodes: ['store1'], listens: true },
    { name: 'app', nodes: ['app1'], listens: true },
    { name: 'worker', nodes: ['worker1', 'worker2', 'worker3'], listens: false },
  ],
} as unknown as Topology;

export function command(line: string): Statement {
  const [text = '', ...parameters] = line.split(' ');
  return { text, parameters };
}

export const key = (name: string, type: string, value: Data): RowChange => ({
  role: 'store',
  after: { key: name, type, value },
});

export class ScriptedQueues {
  readonly queues = new Queues(topology);

  /** A string is a Redis command. */
  send(from: string, statement: string | Statement, sender: Sender = 'starting'): Step {
    const isRedis = typeof statement === 'string';
    const exchange = {
      connection: { link: { from, to: 'store1' }, protocol: isRedis ? 'redis' : 'postgres', isInTransaction: false },
      statements: [isRedis ? command(statement) : statement],
      reply: { summary: 'null', isError: false },
    } as unknown as Exchange;
    const step = this.queues.mark(
      stepOf(exchange, 'store', () => writesAll),
      sender,
    );
    if (step.queue?.use === 'fetch') step.queue.queue.onFetch(step, 0);
    return step;
  }

  useOf(from: string, statement: string | Statement): string | undefined {
    return this.send(from, statement, 'unknown').queue?.use;
  }

  /** Each as `name state`, with `unserved` if no worker fetches it. */
  jobsIn(...changes: RowChange[]): string[] {
    return this.queues.all.flatMap((queue) =>
      queue.jobsIn(changes, 'after').map((job) => `${job.name} ${queue.hasWorkerFor(job) ? job.state : 'unserved'}`),
    );
  }

  owns(name: string): boolean {
    return this.queues.all.some(({ format }) => format.owns(name));
  }
}
