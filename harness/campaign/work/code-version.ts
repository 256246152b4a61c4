import { faultlineVersion } from '../../support/version.ts';

/** Identifies the code that determines the results of these systems, in words for a message. */
export function codeVersion(_systems: readonly string[]): string {
  const { version, commit } = faultlineVersion();
  return `faultline ${version}${commit === undefined ? '' : ` (${commit})`}`;
}
