/**
 * `import 'faultline/vitest'` adds two matchers to Vitest's `expect`. Their failure messages include the explanation.
 */
import { expect } from 'vitest';
import type { AnyModel } from '../../checkers/index.ts';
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
