import { configDirectoryOf, tlsFilesIn } from '../../../system-under-test/contract/config-files.ts';
import type { Tls } from '../../../system-under-test/contract/http.ts';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { defined } from '../../support/defined.ts';
import type { ClusterPlan } from './environment.ts';

const loopback = ['localhost', '127.0.0.1', '::1'];

/** Gives the nodes and clients of a system with `generatedTls` their certificates, from an authority of this run. */
export async function withCertificates(plan: ClusterPlan): Promise<ClusterPlan> {
  const { system, upgraded } = plan;
  if (system.generatedTls === undefined) return plan;
  const { names, forClients } = system.generatedTls;
  const { CertificateAuthority } = await import('./certificates.ts');
  const authority = new CertificateAuthority();
  const issued = new Map<string, Required<Tls>>();

  function filesOf({ id, peers, dataDirectory }: NodeLaunch): Record<string, string> {
    const host = defined(peers[id], 'a node is among its own peers').replace(/:\d+$/, '');
    if (!issued.has(id)) issued.set(id, authority.issue(id, [id, host, ...loopback, ...names]));
    return tlsFilesIn(configDirectoryOf(dataDirectory), issued.get(id)!);
  }

  const withFiles = (given: System): System => ({
    ...given,
    processes: {
      ...given.processes,
      async command(launch) {
        const processes = defined(given.processes, 'a system with generated certificates has processes');
        const command = await processes.command(launch);
        return { ...command, files: { ...command.files, ...filesOf(launch) } };
      },
    },
  });

  return {
    ...plan,
    system: { ...withFiles(system), ...(forClients && { tls: authority.issue('client', ['client']) }) },
    ...(upgraded && { upgraded: { ...upgraded, system: withFiles(upgraded.system) } }),
  };
}
