import { afterEach, expect, test, vi } from 'vitest';
import { npmPackage } from '../../../../harness/environments/processes/npm-package.ts';
import { EnvironmentError } from '../../../../harness/support/errors.ts';

afterEach(() => vi.unstubAllEnvs());

test('reports that npm is not installed', async () => {
  vi.stubEnv('PATH', '/nowhere');
  const fetched = npmPackage('no-such-package@0.0.1', () => undefined);
  await expect(fetched).rejects.toThrow(EnvironmentError);
  await expect(fetched).rejects.toThrow(/^cannot fetch no-such-package@0\.0\.1 from npm: .*npm ENOENT/);
});
