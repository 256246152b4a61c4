import type { OptionDeclaration } from '../../contract/options.ts';
import { requireKnown, wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService, parseOptions as parseServiceOptions } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...consensusOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'block-ms': {
    summary: 'interval at which the leader seals pending transactions into a block, in milliseconds',
    default: '100',
    worthTrying: ['20', '100', '500'],
  },
  balance: { summary: 'initial balance of each of the five accounts', default: '100' },
  ...consensusOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface LedgerOptions {
  readonly blockMs: number;
  readonly balance: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): LedgerOptions {
  requireKnown(given, optionDeclarations);
  parseServiceOptions(given);
  return {
    blockMs: wholeNumber('block-ms', given, optionDeclarations),
    balance: wholeNumber('balance', given, optionDeclarations),
  };
}
