/**
 * The docker environment: each node runs in its own container, with its own address, disk, clock and firewall. It needs
 * only a Docker engine. Every resource that a run creates carries the run's label and is removed when the harness
 * exits.
 */

import { mockRoles, unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import type { Environment } from '../../cluster/environment.ts';
import { startOrStop } from '../../cluster/start-or-stop.ts';
import { withCertificates } from '../../cluster/with-certificates.ts';
import { assertPortsAvailable } from '../../network/free-ports.ts';
import { withPackage } from '../../processes/npm-package.ts';
import { UsageError } from '../../support/errors.ts';
import { realTime } from '../../support/real-time.ts';
import { ensureImage, engine as reachEngine } from '../engine/image.ts';
import { DockerCluster } from './docker-cluster.ts';
import { engineCapabilities } from './engine-capabilities.ts';

export function dockerEnvironment(notify: (line: string) => void): Environment {
  const time = realTime();
  return {
    name: 'docker',
    time,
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
      const plan = await withPackage(await withCertificates(requested), notify, signal);
      const engine = await reachEngine();
      const capabilities = await engineCapabilities(engine);
      const image = await ensureImage(engine, notify, plan.system.processes?.install);
      return startOrStop(new DockerCluster({ plan, time, engine, capabilities, image, notify }), signal);
    },
  };
}
