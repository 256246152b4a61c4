/**
 * The docker environment: each node runs in its own container, with its own address, disk, clock and firewall. It needs
 * only a Docker engine. Every resource that a run creates carries the run's label and is removed when the harness
 * exits.
 */

import { mockRoles, unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import { declaredOrEchoProbe } from '../../../system-under-test/define/roles.ts';
import { UsageError } from '../../support/errors.ts';
import { realTime } from '../../support/real-time.ts';
import type { ClusterPlan, Environment } from '../cluster/environment.ts';
import { startOrStop } from '../cluster/start-or-stop.ts';
import { withCertificates } from '../cluster/with-certificates.ts';
import { engine as reachEngine } from '../engine/image.ts';
import { cleanDocker } from '../engine/remove-resources.ts';
import { assertPortsAvailable } from '../network/free-ports.ts';
import { withPackage } from '../processes/npm-package.ts';
import { DockerCluster } from './docker-cluster.ts';
import { engineCapabilities } from './engine-capabilities.ts';
import { prepareImages } from './images.ts';

export function dockerEnvironment(notify: (line: string) => void): Environment {
  const time = realTime();
  return {
    name: 'docker',
    time,
    isVirtualTime: false,
    async start(requested, signal) {
      const [service] = unmanagedNodes(requested.system.topology);
      if (service !== undefined)
        throw new UsageError(
          `containers cannot reach ${service}, which faultline does not start: use --environment local`,
        );
      const [mock] = mockRoles(requested.system.topology);
      if (mock !== undefined) throw new UsageError(`role '${mock.name}' is a mock, which needs --environment local`);
      const [once] = requested.system.topology?.onceRoles ?? [];
      if (once !== undefined)
        throw new UsageError(
          `role '${once.name}' has 'once', which needs --environment local; in containers, use a Compose project`,
        );
      await assertPortsAvailable(requested);
      const plan = withProbe(await withPackage(await withCertificates(requested), notify, signal));
      await requireOneImage(plan);
      const engine = await reachEngine();
      // What a killed harness has left. Another run may be removing it too.
      await cleanDocker(engine).catch(() => undefined);
      const capabilities = await engineCapabilities(engine);
      const images = await prepareImages(engine, plan.system, notify, signal);
      return startOrStop(new DockerCluster({ plan, time, engine, capabilities, images, notify }), signal);
    },
  };
}

function withProbe(plan: ClusterPlan): ClusterPlan {
  const { system } = plan;
  return system.processes?.fixedPorts !== undefined
    ? { ...plan, system: { ...system, ...declaredOrEchoProbe(system) } }
    : plan;
}

async function requireOneImage({ system, upgraded }: ClusterPlan): Promise<void> {
  if (upgraded === undefined) return;
  const [before, after] = await Promise.all([system, upgraded.system].map((one) => one.processes?.image?.source()));
  if (before !== after)
    throw new UsageError(
      `a container lasts for the whole run, so an upgrade cannot change its image from ${before} to ${after}: build one image with both versions, and choose the program in start.command`,
    );
}
