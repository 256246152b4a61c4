import { statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { privateCache } from '../../../harness/support/private-cache.ts';
import { temporaryStore } from '../../support/command-line.ts';

afterEach(() => void vi.unstubAllEnvs());

test('a missing cache is created, and only its owner can enter the directory', () => {
  const home = temporaryStore();
  onTestFinished(home.remove);
  vi.stubEnv('FAULTLINE_CACHE_DIR', join(home.path, 'a/b'));
  expect(statSync(privateCache('databases')).mode & 0o777).toBe(0o700);
});

test.runIf(process.platform === 'linux')('a cache that cannot be created is an error', () => {
  vi.stubEnv('FAULTLINE_CACHE_DIR', '/proc/none');
  expect(() => privateCache('databases')).toThrow('set FAULTLINE_CACHE_DIR');
});
