import { findCompose, runSync } from '../../config/compose-command.ts';
import { resolveCompose, withComposeRoles } from '../../config/compose-project.ts';
import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';
import { readyTimeoutMs } from './ready-timeout.ts';

export const compose: EnvironmentDescriptor = {
  name: 'compose',
  summary: 'your Compose project',
  intercepts: true,
  nodes: 'existing',
  runsInContainers: true,
  field: 'compose',
  resolve(system, options, nemesis) {
    const project = resolveCompose(system, options, nemesis);
    const keyed = project.olderData === undefined ? (system.configured?.(options, '') ?? system) : system;
    return { system: withComposeRoles(keyed, project), compose: project };
  },
  hasLinks: (system, options) => resolveCompose(system, options).nodes.length > 1,
  readyTimeoutMs,
  create: async (notify) => (await import('./compose.ts')).composeEnvironment(notify),
  async checkTools() {
    try {
      const [program, ...args] = findCompose();
      const version = runSync(program, [...args, 'version', '--short']).stdout.trim();
      return [{ what: 'compose', state: [program, ...args, version].join(' '), ok: true }];
    } catch {
      return [{ what: 'compose', state: 'not found; only --environment compose needs it', ok: undefined }];
    }
  },
  preflight: async (system) => (await import('./preflight.ts')).checkCompose(system, {}),
  async clean() {
    const [{ cleanCompose }, { engine }] = await Promise.all([import('./release.ts'), import('../engine/engine.ts')]);
    return cleanCompose(await engine().catch(() => undefined));
  },
};
