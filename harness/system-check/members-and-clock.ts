import { capabilityOf } from '../../nemesis/capability.ts';
import type { Membership, NodeName } from '../../nemesis/cluster.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { RequestContext } from '../client/request-context.ts';
import type { RunningCluster } from '../cluster/environment.ts';
import { defined } from '../support/defined.ts';
import { now } from '../support/host.ts';
import type { Time } from '../support/time.ts';
import { describeReply, InterceptingTransport } from './intercepting-transport.ts';
import { placeIn, SystemFileError } from './trial.ts';

/** Tolerates normal clock skew, but catches unit errors such as seconds read as milliseconds. */
const clockToleranceMs = 60_000;
const requestTimeoutMs = 1000;

/** Transfers leadership to the last node and replaces it, checking the voter list before and after the removal. */
export async function checkMembership(system: System, { cluster }: RunningCluster): Promise<void> {
  const { voters, replace, add, handOver } = cluster.membership as Membership;
  const { nodes } = cluster;
  const node = nodes.at(-1)!;
  const blame = (field: string) => (error: Error) => {
    throw new SystemFileError(placeIn(system, 'members', field), error.message, { cause: error });
  };
  const expectVoters = async (expected: readonly NodeName[], why: string): Promise<void> => {
    const given = (await voters().catch(blame('voters'))) ?? [];
    if (given.join() === expected.join()) return;
    blame('voters')(new Error(`this expression returns the voters [${given.join(', ')}], but ${why}`));
  };
  await expectVoters(nodes, `${nodes.join(', ')} have just formed a cluster`);
  await handOver?.(node).catch(blame('transfer'));
  await replace(node).catch(blame('remove'));
  await expectVoters(nodes.slice(0, -1), `${node} was removed`);
  await add(node).catch(blame('add'));
}

export async function checkAdmin(system: System, { cluster }: RunningCluster, name: string): Promise<void> {
  await capabilityOf(cluster, 'administration')
    .carryOut(name, 0)
    .catch((error: Error) => {
      throw new SystemFileError(placeIn(system, 'admin', name), error.message, { cause: error });
    });
}

/** A misread clock would leave every clock fault unproven. */
export async function checkClock(system: System, running: RunningCluster, time: Time): Promise<void> {
  const transport = new InterceptingTransport(running.transport());
  const { nodes } = running.cluster;
  const node = nodes[0]!;
  const context = new RequestContext({ node, nodes, transport, time, timeoutMs: requestTimeoutMs });
  const place = placeIn(system, 'clock', 'milliseconds');
  try {
    const reading = await defined(system.clocks, 'only a system with clocks gets this check')
      .read(context)
      .catch((error: Error) => {
        const { last } = transport;
        if (last?.kind === 'response' && last.status < 400)
          throw new SystemFileError(place, error.message, { cause: error });
        throw new SystemFileError(
          placeIn(system, 'clock', 'request'),
          `${node} did not report its clock: ${describeReply(last)}`,
          {
            cause: error,
          },
        );
      });
    const atMs = now().getTime();
    if (reading === undefined || Math.abs(reading.wallMs - atMs) > clockToleranceMs)
      throw new SystemFileError(place, `expected about ${atMs} (milliseconds since 1970), got ${reading?.wallMs}`);
  } finally {
    await transport.close();
  }
}
