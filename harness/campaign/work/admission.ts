import { systemNames } from '../../config/systems.ts';
import { codeVersion } from './code-version.ts';
import type { WorkUnit } from './unit.ts';

export const requiredCode = (unit: WorkUnit): string => codeVersion([unit.request.system]);

export const offeredCode = (): readonly string[] => [...new Set([codeVersion([]), codeVersion(systemNames())])];

export function admit(data: unknown): { unit: WorkUnit } | { refusal: string } {
  const { code, unit } = data as { code: string; unit: WorkUnit };
  if (!systemNames().includes(unit?.request?.system)) return { refusal: 'unknown system' };
  return code === requiredCode(unit)
    ? { unit }
    : { refusal: `the job needs ${code}, but this worker has ${requiredCode(unit)}` };
}
