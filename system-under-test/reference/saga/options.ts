import type { OptionDeclaration } from '../../contract/options.ts';
import { wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...logOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'timeout-ms': {
    summary: 'timeout for a step before the pivot, after which its saga is compensated, in milliseconds',
    default: '200',
    worthTrying: ['50', '200', '1000'],
  },
  'retry-ms': {
    summary: 'retry interval for steps and compensations, in milliseconds',
    default: '100',
    worthTrying: ['20', '100'],
  },
  credit: {
    summary: 'overdraft limit of an account; a step that would exceed it is refused',
    default: '20',
    worthTrying: ['5', '20', '100'],
  },
  ...logOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface SagaOptions {
  readonly stepTimeoutMs: number;
  readonly retryMs: number;
  readonly credit: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): SagaOptions {
  return {
    stepTimeoutMs: wholeNumber('timeout-ms', given, optionDeclarations),
    retryMs: wholeNumber('retry-ms', given, optionDeclarations),
    credit: wholeNumber('credit', given, optionDeclarations),
  };
}
