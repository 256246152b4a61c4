/** Runs once before the slow tests. Their processes inherit the variables that it sets. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { currentBundle } from '../../harness/support/clone-bundle.ts';
import { compileCache } from '../../harness/support/installation.ts';

/** Returns the teardown. */
export default async function setUp(): Promise<() => void> {
  // The launcher enables the cache only for its main thread.
  process.env.NODE_COMPILE_CACHE = compileCache;
  // After an edit, the first commands would otherwise all build it at once.
  const bundle = await currentBundle();
  if (bundle !== undefined) process.env.FAULTLINE_TEST_MAIN = join(bundle, 'main.js');
  // Many tests have a system that never recovers. Those of the wait itself set their own value.
  process.env.FAULTLINE_RECOVERY_TIMEOUT ??= '1s';
  const shared = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  process.env.FAULTLINE_TEST_SHARED = shared;
  return () => rmSync(shared, { recursive: true, force: true });
}
