/** Runs once before the slow tests. Their processes inherit the variables that it sets. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { compileCache } from '../../harness/support/installation.ts';

/** In its own process, because Vite, which loads this file, would transform most of the sources first. */
const printBundle = `
  const { bundledCliFor } = await import('../../harness/campaign/work/clone-bundle.ts');
  console.log((await bundledCliFor({ system: 'raft-kv', workload: 'register', environment: 'local' })) ?? '');`;

/** Returns the teardown. */
export default async function setUp(): Promise<() => void> {
  // The launcher enables the cache only for its main thread.
  process.env.NODE_COMPILE_CACHE = compileCache;
  process.env.FAULTLINE_TEST_CLI ??= await bundledCli();
  const shared = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  process.env.FAULTLINE_TEST_SHARED = shared;
  return () => rmSync(shared, { recursive: true, force: true });
}

/** Empty if the sources cannot be bundled, or changed meanwhile. */
async function bundledCli(): Promise<string> {
  const args = ['--input-type=module', '--eval', printBundle];
  const { stdout } = await execa(process.execPath, args, { cwd: import.meta.dirname });
  if (stdout === '') console.warn('could not bundle the CLI: commands start from the sources, which is slower');
  return stdout;
}
