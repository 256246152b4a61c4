import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ConfigFiles } from '../../../../harness/environments/processes/config-files.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

test("a program's own changes survive a restart, but not an upgrade or the loss of its data", () => {
  const path = join(store.path, 'conf/server.conf');
  const files = new ConfigFiles();
  const startWith = (text: string): string => {
    files.write({ files: { [path]: text } });
    const found = readFileSync(path, 'utf8');
    writeFileSync(path, 'changed');
    return found;
  };
  expect(['old', 'old', 'new'].map(startWith)).toEqual(['old', 'changed', 'new']);
  files.reset();
  expect(startWith('new')).toBe('new');
  expect(statSync(path).mode & 0o777).toBe(0o600);
});
