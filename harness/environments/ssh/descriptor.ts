import type { System } from '../../../system-under-test/contract/system.ts';
import { runSync } from '../../config/compose-command.ts';
import { defined } from '../../support/defined.ts';
import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';

const sshOf = ({ ssh }: System) => defined(ssh, 'this environment runs only systems with SSH hosts');

export const ssh: EnvironmentDescriptor = {
  name: 'ssh',
  summary: 'your hosts',
  remedies: { clock: "set 'allowClockChanges', on hosts that have their own clock" },
  nodes: 'existing',
  field: 'ssh',
  nodeCount: (system) => sshOf(system).hosts.length,
  hasLinks: (system) => sshOf(system).hosts.length > 1,
  readyTimeoutMs: (system) => 1000 * (system.ssh?.readyWithinSeconds ?? 60),
  create: async (notify) => (await import('./ssh.ts')).sshEnvironment(notify),
  async checkTools() {
    const { status, stderr } = runSync('ssh', ['-V']);
    if (status === 0) return [{ what: 'ssh', state: stderr.trim(), ok: true }];
    return [{ what: 'ssh', state: 'not found; only --environment ssh needs it', ok: undefined }];
  },
  preflight: async (system) => (await import('./preflight.ts')).checkSsh(system),
};
