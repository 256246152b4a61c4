import type { OptionDeclaration } from '../../contract/options.ts';
import { wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...logOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  'lease-ms': {
    summary: 'how long a client may hold an element without acknowledging it, in milliseconds',
    default: '1000',
    worthTrying: ['200', '1000'],
  },
  ...logOptions,
} as const satisfies Record<string, OptionDeclaration>;

export const leaseMsIn = (given: Readonly<Record<string, string>>): number =>
  wholeNumber('lease-ms', given, optionDeclarations);
