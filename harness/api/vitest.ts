/**
 * `import 'faultline/vitest'` adds two matchers to Vitest's `expect`. Their failure messages include the explanation.
 * The module also runs kept findings as tests.
 */
import { expect, test } from 'vitest';
import type { AnyModel } from '../../checkers/index.ts';
import type { KeptOptions } from './kept-options.ts';
import { toBeLinearizable, toPass } from './matchers.ts';

declare module 'vitest' {
  interface Matchers<R extends void | Promise<void> = void | Promise<void>, T = unknown> {
    /**
     * Expects the result of `run`, `race` or `simulate` to be a pass. With `.not`, expects a violation: an undecided run fails both.
     *
     * @example
     * import 'faultline/vitest';
     * import { run } from 'faultline';
     * import { expect, test } from 'vitest';
     *
     * test('registers survive partitions', { timeout: 120_000 }, async () => {
     *   expect(await run({ system: 'raft-kv', workload: 'register', nemesis: 'partition' })).toPass();
     * });
     */
    toPass(): R;
    /**
     * Expects a history to be linearizable with respect to a model, given as an object or by name.
     * With `.not`, expects a violation: an undecided history fails both.
     *
     * @example
     * import 'faultline/vitest';
     * import { expect, test } from 'vitest';
     *
     * test('a read sees the write before it', () => {
     *   const history = [
     *     { process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 },
     *     { process: 0, type: 'ok', f: 'write', key: 'x', value: 1 },
     *     { process: 1, type: 'invoke', f: 'read', key: 'x' },
     *     { process: 1, type: 'ok', f: 'read', key: 'x', value: 1 },
     *   ] as const;
     *   expect(history).toBeLinearizable('kv');
     * });
     */
    toBeLinearizable(model: string | AnyModel): R;
  }
}

expect.extend({ toPass, toBeLinearizable });

/**
 * Adds a test for each kept finding, like `faultline test`. It fails if the finding has returned or is undecided, and
 * passes with an annotation if the finding is accepted.
 *
 * @throws Error if there is no kept finding
 *
 * @example
 * import { testKeptFindings } from 'faultline/vitest';
 *
 * await testKeptFindings();
 */
export async function testKeptFindings(options: KeptOptions = {}): Promise<void> {
  // Imported lazily, because most importers need only the matchers.
  const { keptFiles, nameOfKept, testKept } = await import('./kept.ts');
  const paths = keptFiles(options.findings);
  if (paths.length === 0) throw new Error('no kept findings; faultline keep RUN writes one');
  for (const path of paths)
    test(`kept finding ${nameOfKept(path)}`, { timeout: 0 }, async ({ signal, annotate }) => {
      const { verdict, state, reason, notes, explanation } = await testKept(
        path,
        { ...options, signal },
        () => import('./index.ts'),
      );
      expect(verdict, explanation).toBe('pass');
      if (state === 'not recurred' || reason !== undefined || notes !== undefined) await annotate(explanation);
    });
}

export type { KeptOptions };
