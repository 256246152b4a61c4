import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { temporaryStore } from '../../support/command-line.ts';
import { root } from '../../support/parts.ts';

const copy = temporaryStore();
const inCopy = execa({ cwd: copy.path, all: true, reject: false });

beforeAll(() => execa(process.execPath, [join(root, 'test/support/without-extensions.ts'), copy.path]));
afterAll(copy.remove);

test('the source type-checks without any extension', async () => {
  const config = { extends: './tsconfig.json', include: ['checkers', 'harness', 'nemesis', 'system-under-test'] };
  writeFileSync(join(copy.path, 'tsconfig.source.json'), JSON.stringify(config));
  const { all, exitCode } = await inCopy`node_modules/.bin/tsc -p tsconfig.source.json`;
  expect(exitCode, all).toBe(0);
});

test('the package builds without any extension, and runs a campaign', async () => {
  const build = await inCopy`${process.execPath} harness/package/build.ts`;
  expect(build.exitCode, build.all).toBe(0);

  const faultline = (words: string) => inCopy`${process.execPath} dist/main.js ${words.split(' ')}`;
  const { stdout: help } = await faultline('--help');
  expect(help).toMatch(/^ +(faultline )?campaign\b/m);
  expect(help).not.toMatch(/^ +(faultline )?(crash|maelstrom|race|simulate|worker)\b/m);

  const campaign = await faultline('campaign --seed 1 --shard 1/1000');
  expect(campaign.exitCode, campaign.all).toBe(0);
});
