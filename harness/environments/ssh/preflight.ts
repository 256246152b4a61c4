import type { System } from '../../../system-under-test/contract/system.ts';
import type { DoctorCheck } from '../cluster/descriptor.ts';
import { Host, obstacleOf } from './host.ts';
import { HostLinks } from './links.ts';

/** Reports which hosts can be reached and which faults they support. It injects no fault. */
export async function checkSsh({ ssh }: System): Promise<readonly DoctorCheck[]> {
  if (ssh === undefined) return [{ what: 'ssh', state: "the system has no field 'ssh'", ok: false }];
  const hosts: Host[] = [];
  const check = async (index: number): Promise<DoctorCheck> => {
    const what = `host of n${index + 1}`;
    try {
      const host = new Host(ssh, index);
      hosts.push(host);
      await host.open();
      const { name, usesSudo } = host.session;
      return { what, state: `${name}: the node is ${host.state}${usesSudo ? '; uses sudo' : ''}`, ok: true };
    } catch (error) {
      return { what, state: (error as Error).message.replaceAll('\n', ' '), ok: false };
    }
  };
  const fault = (what: string, obstacle: string | undefined): DoctorCheck =>
    obstacle === undefined ? { what, state: 'available', ok: true } : { what, state: obstacle, ok: undefined };
  const onAll = (work: (host: Host) => Promise<unknown>) => obstacleOf(Promise.all(hosts.map(work)));
  const undoable = (what: 'kill' | 'pause'): Promise<DoctorCheck> =>
    Promise.all(hosts.map((host) => host.requireUndoable(what))).then(
      (warnings) => ({ what, state: ['available', ...warnings.flat()].join('; '), ok: true }),
      (error: Error) => fault(what, error.message),
    );
  try {
    const reached = await Promise.all(ssh.hosts.map((_, index) => check(index)));
    if (reached.some(({ ok }) => !ok)) return reached;
    const links = new HostLinks(hosts, ssh.port);
    return [
      ...reached,
      await undoable('kill'),
      await undoable('pause'),
      fault('partitions', await links.firewallObstacle()),
      fault('slow links', await links.netemObstacle()),
      fault(
        'clock faults',
        ssh.allowClockChanges ? await onAll((host) => host.allowClockChanges()) : 'ssh.allowClockChanges is not set',
      ),
    ];
  } finally {
    await Promise.all(hosts.map((host) => host.close()));
  }
}
