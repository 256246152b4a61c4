import { capabilityOf } from '../../../nemesis/capability.ts';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { RequestContext } from '../../client/request-context.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { defined } from '../../support/defined.ts';
import { now } from '../../support/host.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { placeIn, SystemFileError } from './experiment.ts';
import { describeReply, InterceptingTransport } from './intercepting-transport.ts';

/** Tolerates normal clock skew, but catches unit errors such as seconds read as milliseconds. */
const clockToleranceMs = 60_000;
const requestTimeoutMs = 1000;

/** How long a cluster may be without a leader after a change of its members. */
const electionMs = 10_000;
const pollMs = 100;

/**
 * Transfers leadership, and replaces a follower, checking the voter list before and after the removal. A leader may
 * refuse to remove itself.
 */
export async function checkMembership(system: System, { cluster }: RunningCluster, time: Time): Promise<void> {
  const { voters, replace, add, handOver } = capabilityOf(cluster, 'membership');
  const { nodes } = cluster;
  const blame = (field: string) => (error: Error) => {
    throw new SystemFileError(placeIn(system, 'members', field), error.message, { cause: error });
  };
  async function onceElected<Result>(query: () => Promise<Result | undefined>): Promise<Result> {
    const endNs = time.nowNs() + Math.max(electionMs, system.processes?.readyWithinMs ?? 0) * nsPerMs;
    for (; time.nowNs() < endNs; await sleep(time, pollMs)) {
      const result = await query();
      if (result !== undefined) return result;
    }
    throw new SystemFileError(placeIn(system, 'status', 'leads'), 'no node is the leader according to this expression');
  }
  const expectVoters = async (expected: readonly NodeName[], why: string): Promise<void> => {
    const given = await onceElected(() => voters().catch(blame('voters')));
    if (given.join() === expected.join()) return;
    blame('voters')(new Error(`this expression returns the voters [${given.join(', ')}], but ${why}`));
  };
  async function lastFollower(): Promise<NodeName | undefined> {
    const leader = await onceElected(() => cluster.leader());
    return nodes.findLast((node) => node !== leader);
  }
  await expectVoters(nodes, `${nodes.join(', ')} have just formed a cluster`);
  const successor = await lastFollower();
  if (successor === undefined) return;
  await handOver?.(successor).catch(blame('transfer'));
  const node = defined(await lastFollower(), 'a cluster of two nodes has a follower');
  await replace(node).catch(blame('remove'));
  try {
    await expectVoters(
      nodes.filter((other) => other !== node),
      `${node} was removed`,
    );
  } finally {
    // The later checks need every node.
    await add(node).catch(blame('add'));
  }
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
