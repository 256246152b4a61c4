import type { Argv } from 'yargs';
import type { LinearizabilityOptions } from '../../../checkers/linearizability/options.ts';
import { multiRegister } from '../../../checkers/models/multi-register.ts';
import { UsageError } from '../../support/errors.ts';
import { type Args, text } from '../command.ts';

export const consistencies = ['linearizable', 'sequential'] as const;

/** Options for checks against a sequential specification. */
export const linearizabilityOptions = (argv: Argv): Argv =>
  argv
    .option('consistency', {
      choices: consistencies,
      default: 'linearizable',
      describe: 'consistency model; sequential ignores real time, and is only for small histories',
    })
    .option('failed-cas', {
      choices: ['ignore', 'assert'] as const,
      default: 'ignore',
      describe:
        'what a failed compare-and-set means: it was not executed (ignore), or the value did not match (assert)',
    })
    .option('nil-reads', {
      choices: ['absent', 'unknown'] as const,
      default: 'absent',
      describe: 'what a read of nil means: there was no value (absent), or the result is unknown (as in Knossos)',
    });

/**
 * Parses the options that define how responses are interpreted.
 *
 * @throws UsageError
 */
export function responseSemanticsOf(args: Args): Pick<LinearizabilityOptions, 'failedCas' | 'nilReads'> {
  const nilReads = text(args, 'nil-reads') as 'absent' | 'unknown';
  if (nilReads === 'unknown' && text(args, 'model') === multiRegister.name) {
    throw new UsageError(`--nil-reads unknown does not apply to reads within a txn (${multiRegister.name})`);
  }
  return { failedCas: text(args, 'failed-cas') as 'ignore' | 'assert', nilReads };
}
