/**
 * `npm run bench checkers [small]`: measures `faultline check` on very long histories, and on hard ones with limits on
 * time and memory. `small` skips the slow cases.
 */
import { print } from '../print.ts';
import { checkFile, withFile } from './file.ts';
import type { Workload } from './generator.ts';

const small = process.argv.includes('small');
const name = ({ name, operations, processes }: Workload): string =>
  `${name}: ${operations.toLocaleString('en')} at ${processes}`;

print('whole process: faultline check FILE', await Promise.all(files()));

function* files() {
  const register = {
    object: 'cell',
    model: 'register',
    name: 'register, 1 % unknown',
    processes: 50,
    unknown: 0.01,
  } as const;
  for (const operations of small ? [100_000] : [1_000_000, 10_000_000])
    yield wholeProcess({ ...register, operations }, []);
  const frontier = {
    object: 'cell',
    model: 'cas-register',
    name: 'cas over 5 values, one key',
    operations: 10_000,
    processes: 50,
    values: 5,
    mix: { read: 0.5, write: 0.25, cas: 0.25 },
  } as const;
  yield wholeProcess(frontier, []);
  yield wholeProcess(frontier, ['--time-limit', '1s']);
  yield wholeProcess({ ...frontier, operations: 100_000, processes: 100 }, ['--memory-limit', '200M']);
}

function wholeProcess(workload: Workload, args: readonly string[]) {
  return withFile(workload, (path) => {
    const { answer, wallMs, peakMb } = checkFile(path, ['--model', workload.model, ...args]);
    return {
      workload: `${name(workload)} ${args.join(' ')}`,
      'parse ms': round(answer.parseMs),
      'check ms': round(answer.checkMs),
      'whole ms': round(wallMs),
      'peak MB': round(peakMb),
      procedure: answer.procedure,
      verdict: answer.verdict,
    };
  });
}

function round(figure: number | undefined): number | string {
  if (figure === undefined) return '';
  return figure < 10 ? Math.round(figure * 100) / 100 : Math.round(figure);
}
