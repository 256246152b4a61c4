import type { OptionDeclaration } from '../../contract/options.ts';
import { requireKnown, wholeNumber } from '../../kit/node/options.ts';
import { optionDeclarations as ofService, parseOptions as parseServiceOptions } from '../../kit/service/options.ts';

const { 'max-sessions': _, ...logOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  reduces: {
    summary: 'number of reduce tasks per job',
    default: '2',
    worthTrying: ['1', '2', '5'],
  },
  'work-ms': {
    summary: 'how long a worker takes to execute a task, in milliseconds',
    default: '20',
    worthTrying: ['1', '20', '100'],
  },
  'task-lease-ms': {
    summary: 'a task that takes this much longer than work-ms is also assigned to another worker, in milliseconds',
    default: '300',
    worthTrying: ['100', '300'],
  },
  ...logOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface JobOptions {
  readonly reduces: number;
  readonly workMs: number;
  /** Time limit for an attempt. */
  readonly leaseMs: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): JobOptions {
  requireKnown(given, optionDeclarations);
  parseServiceOptions(given);
  const workMs = wholeNumber('work-ms', given, optionDeclarations);
  return {
    reduces: wholeNumber('reduces', given, optionDeclarations),
    workMs,
    leaseMs: workMs + wholeNumber('task-lease-ms', given, optionDeclarations),
  };
}
