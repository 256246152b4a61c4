import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { CodeDigest } from '../../../../harness/campaign/resume/code-digest.ts';
import { localInputs, sharedInputs } from '../../../../harness/config/code/code-inputs.ts';
import { writeProject } from '../../../support/project.ts';

afterEach(() => vi.unstubAllEnvs());

const manifest = (version: string): string => JSON.stringify({ version });

function project() {
  const base = writeProject({
    'shop.yaml': 'secrets:\n  - SHOP_PIN\ncommand: sh -c "shop $SHOP_MODE $SHOP_DATA $SHOP_PIN $SHOP_TOKEN $PATH"',
    'package.json': JSON.stringify({ dependencies: { driver: '*' } }),
    'node_modules/driver/package.json': manifest('1.0.0'),
    'node_modules/@tools/lint/package.json': manifest('1.0.0'),
  });
  const definitions = [join(base, 'shop.yaml')];
  const digest = () => new CodeDigest({ base, definitions, files: () => definitions }, () => undefined);
  return { base, definitions, digest };
}

test('a resumed command names the variables and packages that have changed', async () => {
  const { base, digest } = project();
  vi.stubEnv('SHOP_MODE', 'fast');
  const { state } = digest();
  vi.stubEnv('SHOP_UNUSED', 'yes');
  expect(await digest().differencesFrom(state)).toEqual([]);
  vi.stubEnv('SHOP_MODE', undefined);
  writeProject({ 'node_modules/@tools/lint/package.json': manifest('1.0.1') }, base);
  expect(await digest().differencesFrom(state)).toEqual(['installed packages', 'variable SHOP_MODE']);
});

test('secrets are never covered, and a fleet need not share paths or tools', () => {
  const { base, definitions } = project();
  const variables = { SHOP_MODE: 'fast', SHOP_DATA: '/srv/shop', SHOP_PIN: 'four', SHOP_TOKEN: 'abc' };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  expect(sharedInputs(base, definitions)).toEqual(['SHOP_MODE=fast', 'driver@1.0.0']);
  expect(Object.keys(localInputs(base, definitions))).toEqual([
    'installed packages',
    'variable SHOP_DATA',
    'variable SHOP_MODE',
  ]);
});
