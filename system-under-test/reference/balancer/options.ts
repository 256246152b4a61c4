import type { OptionDeclaration } from '../../contract/options.ts';
import { requireKnown, wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService, parseOptions as parseServiceOptions } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...logOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'work-ms': {
    summary: 'how long a backend takes to execute a call, in milliseconds',
    default: '20',
    worthTrying: ['1', '20', '100'],
  },
  'backend-timeout-ms': {
    summary: 'how long a balancer waits for a response on top of work-ms, in milliseconds',
    default: '300',
    worthTrying: ['100', '300'],
  },
  capacity: {
    summary: 'maximum concurrent calls per backend; further calls are refused',
    default: '100',
  },
  ...logOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface BalancerOptions {
  readonly workMs: number;
  readonly backendTimeoutMs: number;
  readonly capacity: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): BalancerOptions {
  requireKnown(given, optionDeclarations);
  parseServiceOptions(given);
  const workMs = wholeNumber('work-ms', given, optionDeclarations);
  const capacity = wholeNumber('capacity', given, optionDeclarations);
  return { workMs, backendTimeoutMs: workMs + wholeNumber('backend-timeout-ms', given, optionDeclarations), capacity };
}

/**
 * Time until a failed backend is out of service: failure detection, plus the election of a leader that can eject it.
 */
export const errorsEndAfterMs = (given: Readonly<Record<string, string>>): number =>
  1000 + 5 * 2 * parseServiceOptions(given).core.minElectionTimeoutMs;
