import type Docker from 'dockerode';
import type { TestContext } from 'vitest';
import { engine } from '../../../../harness/environments/engine/image.ts';

/**
 * Returns the engine for a container test. Without one, the test fails in CI, and is otherwise skipped with a reason.
 */
export async function engineFor(context: TestContext): Promise<Docker> {
  try {
    return await engine();
  } catch (error) {
    if (process.env.CI !== undefined) throw error;
    const { message } = error as Error;
    // The default reporter does not print skip reasons.
    console.warn(`skipped: ${message}`);
    return context.skip(message);
  }
}
