import type { OptionDeclaration } from '../../contract/options.ts';
import { oneOf, requireKnown, wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService, parseOptions as parseServiceOptions } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...metadataOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  chunks: {
    summary:
      'immutable: every write creates new chunks and commits them in the metadata; leased: a primary with a lease mutates chunks in place',
    default: 'immutable',
    values: ['immutable', 'leased'],
    worthTrying: ['immutable', 'leased'],
  },
  'lease-ms': {
    summary:
      'how long the metadata service waits before replacing a silent primary, in milliseconds (leased chunks only)',
    default: '1000',
    worthTrying: ['500', '1000', '3000'],
  },
  'chunk-size': {
    summary: 'characters per chunk; small because tests write short values',
    default: '2',
    worthTrying: ['1', '2', '100'],
  },
  'write-timeout-ms': {
    summary: 'an uncommitted write is revoked after one to two times this long, in milliseconds',
    default: '3000',
    worthTrying: ['500', '3000'],
  },
  'repair-interval-ms': {
    summary: 'how often a node deletes garbage chunks and fetches missing ones, in milliseconds',
    default: '500',
    worthTrying: ['50', '500'],
  },
  ...metadataOptions,
} as const satisfies Record<string, OptionDeclaration>;

/** Shorter leases would expire before they can be renewed. */
const minLeaseMs = 100;

export interface ChunkOptions {
  readonly isLeased: boolean;
  readonly leaseMs: number;
  readonly chunkSize: number;
  readonly writeTimeoutMs: number;
  readonly repairIntervalMs: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): ChunkOptions {
  requireKnown(given, optionDeclarations);
  parseServiceOptions(given);
  const leaseMs = wholeNumber('lease-ms', given, optionDeclarations);
  if (leaseMs < minLeaseMs) throw new TypeError(`lease-ms must be at least ${minLeaseMs}, not ${leaseMs}`);
  return {
    isLeased: oneOf('chunks', given, optionDeclarations.chunks) === 'leased',
    leaseMs,
    chunkSize: wholeNumber('chunk-size', given, optionDeclarations),
    writeTimeoutMs: wholeNumber('write-timeout-ms', given, optionDeclarations),
    repairIntervalMs: wholeNumber('repair-interval-ms', given, optionDeclarations),
  };
}
