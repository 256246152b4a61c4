import type { OptionDeclaration } from '../../contract/options.ts';
import { requireKnown, wholeNumber } from '../../kit/node/options.ts';

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'timeout-ms': {
    summary:
      'how long a proposer waits for a majority before starting a higher ballot, in milliseconds; doubles each time',
    default: '500',
    worthTrying: ['50', '500'],
  },
  'backoff-ms': {
    summary: 'maximum random backoff after a preemption, in milliseconds; doubles each time',
    default: '20',
    worthTrying: ['1', '20', '100'],
  },
  'request-timeout-ms': {
    summary: 'time after a request arrives beyond which no new ballot starts, in milliseconds',
    default: '1000',
  },
} as const satisfies Record<string, OptionDeclaration>;

export interface PaxosOptions {
  readonly ballotTimeoutMs: number;
  readonly backoffMs: number;
  readonly requestTimeoutMs: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): PaxosOptions {
  requireKnown(given, optionDeclarations);
  return {
    ballotTimeoutMs: wholeNumber('timeout-ms', given, optionDeclarations),
    backoffMs: wholeNumber('backoff-ms', given, optionDeclarations),
    requestTimeoutMs: wholeNumber('request-timeout-ms', given, optionDeclarations),
  };
}
