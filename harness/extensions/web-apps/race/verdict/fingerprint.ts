/** Distinguishes findings with the same title. */
import { createHash } from 'node:crypto';

/** Independent of their order and number. The first letter keeps YAML from reading it as a number. */
export const fingerprintOf = (parts: readonly string[]): string =>
  `f${createHash('sha256')
    .update([...new Set(parts)].sort().join('\n'))
    .digest('hex')
    .slice(0, 7)}`;

/** As in `accept`, where a title without a fingerprint stands for all findings that have it. */
export const fullTitle = (title: string, fingerprint: string | undefined): string =>
  fingerprint === undefined ? title : `${title} (${fingerprint})`;
