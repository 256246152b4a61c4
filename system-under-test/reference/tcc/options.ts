import type { OptionDeclaration } from '../../contract/options.ts';
import { wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...logOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'timeout-ms': {
    summary: 'timeout for reserving all branches, after which the transaction is cancelled, in milliseconds',
    default: '200',
    worthTrying: ['50', '200', '1000'],
  },
  'retry-ms': {
    summary: 'retry interval for requests to participants, in milliseconds',
    default: '100',
    worthTrying: ['20', '100'],
  },
  ...logOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface TccOptions {
  readonly tryTimeoutMs: number;
  readonly retryMs: number;
}

/** Throws a TypeError if an option is invalid. */
export const parseOptions = (given: Readonly<Record<string, string>>): TccOptions => ({
  tryTimeoutMs: wholeNumber('timeout-ms', given, optionDeclarations),
  retryMs: wholeNumber('retry-ms', given, optionDeclarations),
});
