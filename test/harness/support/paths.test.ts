import { expect, test } from 'vitest';
import { isWithin } from '../../../harness/support/paths.ts';

test.each([
  ['/app', '/app', true],
  ['/app/data/file', '/app', true],
  ['/app/data', '/app/', true],
  ['/app', '/', true],
  ['/app-old/data', '/app', false],
  ['/app', '/app/data', false],
  ['app/data', '/app', false],
])('%s is within %s: %s', (path, directory, expected) => {
  expect(isWithin(path, directory)).toBe(expected);
});
