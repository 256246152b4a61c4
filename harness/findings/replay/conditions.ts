import { projectBehind } from '../../config/code/code-version.ts';
import { sourceDigest } from '../../config/code/source-digest.ts';
import type { RunRequest } from '../../run/plan.ts';
import type { Reproduction } from '../../store/reproduction.ts';

/** The conditions under which a rate is measured, apart from the programs, which each run records. */
export function conditionsOf({ system, environment }: RunRequest): Pick<Reproduction, 'environment' | 'definitions'> {
  const { base, definitions: files } = projectBehind([system]);
  return { environment, definitions: sourceDigest(base, { files, directories: [] }) };
}
