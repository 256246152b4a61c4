import type { System } from '../../system-under-test/contract/system.ts';

export interface ResolvedCompose {
  readonly project: string;
}

export function resolveCompose(_system: System, _options: Readonly<Record<string, string>>): ResolvedCompose {
  throw new Error('not written yet');
}

export const withComposeRoles = (system: System, _compose: ResolvedCompose): System => system;
