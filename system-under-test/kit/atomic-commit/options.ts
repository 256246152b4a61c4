import type { OptionDeclaration } from '../../contract/options.ts';
import { wholeNumber } from '../node/options.ts';

/** Options shared by both protocols. */
export const optionDeclarations = {
  'lock-wait-ms': {
    summary:
      'initial timeout for the locks of one participant, after which a transaction is aborted and retried, in milliseconds',
    default: '500',
    worthTrying: ['50', '500'],
  },
  'timeout-ms': {
    summary: 'initial timeout for a vote or response from another node, in milliseconds',
    default: '200',
    worthTrying: ['50', '200'],
  },
  'in-doubt-timeout-ms': {
    summary: 'how long a participant waits for a decision before it queries the outcome, in milliseconds',
    default: '250',
    worthTrying: ['50', '250'],
  },
} as const satisfies Record<string, OptionDeclaration>;

export interface CommitOptions {
  readonly lockWaitMs: number;
  readonly timeoutMs: number;
  readonly inDoubtTimeoutMs: number;
}

/** @throws TypeError if a value is invalid */
export const parseOptions = (given: Readonly<Record<string, string>>): CommitOptions => ({
  lockWaitMs: wholeNumber('lock-wait-ms', given, optionDeclarations),
  timeoutMs: wholeNumber('timeout-ms', given, optionDeclarations),
  inDoubtTimeoutMs: wholeNumber('in-doubt-timeout-ms', given, optionDeclarations),
});
