import type { OptionDeclaration } from '../../contract/options.ts';
import type { CoreOptions } from '../consensus/consensus.ts';
import { wholeNumber } from '../node/options.ts';

/** The `--option name=value` settings common to all protocols. A system may add more. */
export const optionDeclarations = {
  'heartbeat-ms': { summary: 'interval between leader heartbeats, in milliseconds', default: '50' },
  'election-ms': {
    summary: 'minimum election timeout, in milliseconds; each attempt uses a random timeout of up to twice this',
    default: '300',
    worthTrying: ['150', '300', '1000'],
  },
  'snapshot-entries': {
    summary: 'number of entries after which a snapshot replaces the log',
    default: '10000',
    worthTrying: ['10', '50', '300', '10000'],
  },
  'append-entries': {
    summary: 'maximum number of entries in one message',
    default: '1024',
    worthTrying: ['1', '8', '1024'],
  },
  'max-sessions': {
    summary: 'maximum number of sessions; the least recently used one expires first',
    default: '10000',
  },
  'request-timeout-ms': {
    summary: 'request timeout, after which the outcome is unknown, in milliseconds',
    default: '2000',
  },
} as const satisfies Record<string, OptionDeclaration>;

export interface ServiceOptions {
  readonly core: CoreOptions;
  /** Number of entries between snapshots. */
  readonly snapshotEntries: number;
  /** Sessions beyond this number expire, least recently used first. */
  readonly maxSessions: number;
  readonly requestTimeoutMs: number;
}

/** @throws TypeError if a value is invalid */
export function parseOptions(given: Readonly<Record<string, string>>): ServiceOptions {
  const heartbeatMs = wholeNumber('heartbeat-ms', given, optionDeclarations);
  const minElectionTimeoutMs = wholeNumber('election-ms', given, optionDeclarations);
  if (minElectionTimeoutMs < 2 * heartbeatMs) {
    throw new TypeError(`election-ms (${minElectionTimeoutMs}) must be at least twice heartbeat-ms (${heartbeatMs})`);
  }
  return {
    core: {
      heartbeatMs,
      minElectionTimeoutMs,
      maxEntries: wholeNumber('append-entries', given, optionDeclarations),
    },
    snapshotEntries: wholeNumber('snapshot-entries', given, optionDeclarations),
    maxSessions: wholeNumber('max-sessions', given, optionDeclarations),
    requestTimeoutMs: wholeNumber('request-timeout-ms', given, optionDeclarations),
  };
}

/** Ten times the longest election timeout, and at least 5 s. */
export function progressWithinMs(given: Readonly<Record<string, string>>): number {
  return Math.max(5000, 10 * 2 * parseOptions(given).core.minElectionTimeoutMs);
}
