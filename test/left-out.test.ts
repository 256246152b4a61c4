import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { leftOut } from './support/left-out.ts';

test('each entry of the tests that CI leaves out names one file, so that no new file is left out with it', () => {
  const files = globSync('**/*.slow.test.ts', { cwd: import.meta.dirname });
  for (const name of Object.keys(leftOut))
    expect(
      files.filter((file) => `/${file}`.endsWith(`/${name}.slow.test.ts`)),
      name,
    ).toHaveLength(1);
});
