import type { OptionDeclaration } from '../../contract/options.ts';
import { wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService } from '../../kit/service/options.ts';
import { sequenceBits, workerBits } from './id.ts';

const { 'max-sessions': _, ...common } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  workers: {
    summary: `number of worker IDs that can be granted to nodes, up to ${2 ** workerBits}`,
    default: String(2 ** workerBits),
    worthTrying: ['16', String(2 ** workerBits)],
  },
  'ids-per-ms': {
    summary: `IDs per worker and millisecond, up to ${2 ** sequenceBits}`,
    default: String(2 ** sequenceBits),
    worthTrying: ['1', '2', String(2 ** sequenceBits)],
  },
  'reserve-ms': {
    summary: "how far into the future a worker's IDs are granted to a node, in milliseconds",
    default: '3000',
    worthTrying: ['500', '3000'],
  },
  ...common,
} as const satisfies Record<string, OptionDeclaration>;

export interface IdOptions {
  readonly workers: number;
  readonly maxSequence: number;
  readonly reserveMs: number;
  readonly requestTimeoutMs: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): IdOptions {
  const upTo = (name: 'workers' | 'ids-per-ms', max: number): number => {
    const number = wholeNumber(name, given, optionDeclarations);
    if (number <= max) return number;
    throw new TypeError(`${name} must be at most ${max}, not ${number}`);
  };
  return {
    workers: upTo('workers', 2 ** workerBits),
    maxSequence: upTo('ids-per-ms', 2 ** sequenceBits) - 1,
    reserveMs: wholeNumber('reserve-ms', given, optionDeclarations),
    requestTimeoutMs: wholeNumber('request-timeout-ms', given, optionDeclarations),
  };
}
