import { mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { buildsOf } from '../../../../harness/config/compose-builds.ts';
import { changedSourceOf } from '../../../../harness/environments/compose/changed-files.ts';
import { withCopyImages } from '../../../../harness/environments/compose/copy-images.ts';

let context: string;
beforeEach(() => {
  context = mkdtempSync(join(tmpdir(), 'faultline-test-'));
});
afterEach(() => rmSync(context, { recursive: true }));

/** In the future, because the change time of a file cannot be set. */
const builtSeconds = Date.now() / 1000 + 86_400;

function write(file: string, text: string, modifiedSeconds: number): void {
  const path = join(context, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  utimesSync(path, modifiedSeconds, modifiedSeconds);
}

test.each([
  ['COPY . .', '', 'src/a.js', true],
  ['COPY . .', '', 'store/run/history.jsonl', false],
  ['COPY src /app', '', 'README.md', false],
  ['copy --chown=1 package*.json \\\n  ./src/ /app/', '', 'src/deep/a.js', true],
  ['COPY package*.json /app/', '', 'package-lock.json', true],
  ['ADD ["my app", "/app"]', '', 'my app/a.js', true],
  ['COPY --from=first src /app', '', 'src/a.js', false],
  ['COPY $DIRECTORY /app', '', 'src/a.js', true],
  ['COPY . .', '**/*.log', 'src/a.log', false],
  ['COPY . .', '*.log', 'src/a.log', true],
  ['COPY . .', 'src/', 'src/a.js', false],
  ['COPY . .', '*\n!src/a.js', 'src/a.js', true],
  ['RUN true', '', 'Dockerfile', true],
])('with %j and the ignore rules %j, a change of %s outdates the image: %s', (instruction, rules, file, outdates) => {
  write('Dockerfile', `FROM scratch\n${instruction}\n`, 100);
  write('.dockerignore', rules, 100);
  const [build] = buildsOf([['app', { build: { context } }]]);
  const changed = () => changedSourceOf(build!, 1000 * builtSeconds, join(context, 'store'));
  expect(changed()).toBeUndefined();
  write(file, '', builtSeconds + 1);
  expect(changed()).toBe(outdates ? join(context, file) : undefined);
});

test('a file that was replaced by an older one outdates the image', () => {
  write('Dockerfile', 'FROM scratch\nCOPY src /app\n', 100);
  const builtMs = statSync(join(context, 'Dockerfile')).ctimeMs;
  const file = join(context, 'src/a.js');
  do write('src/a.js', '', 100);
  while (statSync(file).ctimeMs <= builtMs);
  expect(changedSourceOf(buildsOf([['app', { build: { context } }]])[0]!, builtMs, join(context, 'store'))).toBe(file);
});

test('renames a built image for all services that run it, and builds bases first', () => {
  const services = {
    app: { image: 'shop', build: { dockerfile_inline: 'FROM shop-base:latest', tags: ['shop:1'] } },
    worker: { image: 'shop:latest', pull_policy: 'always' },
    db: { image: 'postgres' },
    base: { image: 'shop-base', build: { dockerfile_inline: 'FROM scratch' } },
  };
  const builds = buildsOf(Object.entries(services));
  expect(builds.map(({ service, isBase }) => `${service} ${isBase}`)).toEqual(['base true', 'app false']);
  expect(withCopyImages({ services }, 'copy', builds).services).toEqual({
    app: { image: 'copy-2', build: { dockerfile_inline: 'FROM shop-base:latest' } },
    worker: { image: 'copy-2', pull_policy: 'never' },
    db: services.db,
    base: { ...services.base, image: 'copy-1' },
  });
});
