import { typoDistance } from '../../checkers/history/misspelling.ts';

/** An invalid request: exit code 64, and nothing was started. The message is one line. */
export class UsageError extends Error {}

/** An infrastructure error, meaning a failure of the host or the harness: exit code 3. The message is one line. */
export class EnvironmentError extends Error {}

/** "unknown workload 'registre': did you mean 'register'? Known: ..." */
export function unknownName(kind: string, given: string, known: readonly string[]): UsageError {
  const normalized = given
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-');
  const [nearest] = known
    .map((name) => ({ name, slips: typoDistance(normalized, name) }))
    .filter(({ slips }) => slips <= Math.max(2, given.length / 3))
    .sort((a, b) => a.slips - b.slips);
  const suggestion = nearest === undefined ? '' : `did you mean '${nearest.name}'? `;
  return new UsageError(`unknown ${kind} '${given}': ${suggestion}known: ${known.join(', ')}`);
}
