import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { startPiped } from '../../../../../harness/extensions/maelstrom/environment/piped-process.ts';

/** Runs a script through a link to it. */
async function outputOf(script: string, input = '') {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-piped-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [file, link, directory] = ['my node', 'link', 'work'].map((name) => join(root, name)) as [
    string,
    string,
    string,
  ];
  writeFileSync(file, script, { mode: 0o755 });
  symlinkSync(file, link);
  mkdirSync(directory);
  const { stdin, stdout, stderr } = startPiped({ path: link, arguments: ['a b', '$c'] }, directory, {});
  const outputs = Promise.all([text(stdout), text(stderr)]);
  if (input !== '') stdin.write(input);
  const [out, errors] = await outputs;
  return { out: out.replace(root, ''), errors, files: readdirSync(directory) };
}

test('a node can open its standard streams by name, and its pipes leave no file', async () => {
  const script = '#!/bin/sh\nread -r line </dev/stdin\necho "$line" >/dev/stdout\necho log >/dev/stderr\n';
  expect(await outputOf(script, 'one\n')).toEqual({ out: 'one\n', errors: 'log\n', files: [] });
});

test('its streams block, in both directions', async () => {
  const input = 'x'.repeat(300_000);
  const { out, errors } = await outputOf(`#!/bin/sh\nhead -c ${input.length}\n`, input);
  expect([out.length, errors]).toEqual([input.length, '']);
});

test.each(['', '#!\n', '\uFEFF#!/bin/sh\n', '#!/bin/sh\n'])(
  'a script that starts with %j gets its real path and its arguments',
  async (start) => {
    expect((await outputOf(`${start}echo "$0|$1|$2"\n`)).out).toBe('/my node|a b|$c\n');
  },
);
