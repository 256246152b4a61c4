import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readAcceptance } from '../../../../harness/findings/kept/accepted.ts';
import {
  keptFiles,
  readKept,
  requestOfKept,
  serialiseKept,
  writeIdentity,
} from '../../../../harness/findings/kept/kept-file.ts';
import { inProject, portable } from '../../../../harness/findings/kept/project-paths.ts';
import { appendAccepted, readAccepted } from '../../../../harness/store/accepted-file.ts';
import { writeProject } from '../../../support/project.ts';

const example = join(import.meta.dirname, '../../../testdata/kept-v1');
const name = 'faultline-findings/lost-write-kill.yaml';
const text = readFileSync(join(example, name), 'utf8');
const stored = readKept(join(example, name));

function copyWith(content: string | Buffer) {
  const project = writeProject({});
  cpSync(example, project, { recursive: true });
  writeFileSync(join(project, name), content);
  return join(project, name);
}

test('a file of format version 1 opens whole, and tests the checkout that it is in', () => {
  const path = copyWith(text);
  const { replay, ...finding } = readKept(path);
  expect(finding).toMatchObject({ name: 'lost-write-kill', system: 'tags', needs: ['kill'] });
  expect(replay!.schedule.actions).toMatchObject([{ kind: 'kill', node: 'n1' }]);
  expect(replay!.schedule.operations).toHaveLength(text.match(/ client: /g)!.length);
  expect(resolve(replay!.schedule.request.system)).toBe(join(path, '../../tags.yaml'));
});

test('a file of format version 2 opens whole, and tests the checkout that it is in', () => {
  const project = writeProject({});
  cpSync(join(example, '../kept-v2'), project, { recursive: true });
  const { recipe, ...finding } = readKept(join(project, 'faultline-findings/lost-write-restart.yaml'));
  expect(finding).toMatchObject({ version: 3, system: 'tags', needs: ['kill'] });
  expect(recipe).toMatchObject({
    rate: { failed: 10, replays: 10, hits: { 'operation add': expect.any(Number) } },
    request: { nemesis: 'random-walk:steps:restart.1,kill' },
  });
  expect(resolve(recipe!.request.system)).toBe(join(project, 'tags.yaml'));
});

test.each([
  ['CRLF', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['a byte order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
])('it may be saved with %s', (_, content) => {
  expect(readKept(copyWith(content)).replay!.schedule.operations).toEqual(stored.replay!.schedule.operations);
});

test.each([
  ['version: 1', 'version: 4', /lost-write-kill.yaml is from a later release/],
  ['needs:', 'need:', /unknown field 'need'|'need'/],
  ['kind: kill', 'kind: kil', /replay\.schedule\.actions\.0/],
  [/failed: \d+/, 'failed: 999', /no more failures than replays/],
])('a mistake is reported with its place: %s as %s', (from, to, message) => {
  expect(() => readKept(copyWith(text.replace(from, to)))).toThrow(message);
});

test('any values, messages and story survive the file', () => {
  const path = copyWith(text);
  const value = fc.jsonValue({ maxDepth: 2 }).map((one) => JSON.parse(JSON.stringify(one)));
  const words = fc.array(fc.string({ unit: 'binary-ascii' }), { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(fc.array(value, { maxLength: 3 }), words, words, (values, messages, story) => {
      const { name: _, path: __, replay, ...head } = stored;
      const operations = values.map((value) => ({ atMs: 0.000001, client: 0, f: 'add', value, node: 'n1' }));
      const schedule = { ...replay!.schedule, operations };
      writeFileSync(path, serialiseKept({ ...head, messages, replay: { ...replay!, schedule } }, story));
      const read = readKept(path);
      expect([read.messages, read.replay!.schedule.operations]).toEqual([messages, operations]);
    }),
    { numRuns: 40 },
  );
});

test('further symptoms keep the rest of the file', async () => {
  const path = copyWith(text);
  await writeIdentity(path, { kinds: ['lost write', 'node crashed'], messages: ['exit code #: oops'] });
  expect(readKept(path)).toMatchObject({ kinds: ['lost write', 'node crashed'], messages: ['exit code #: oops'] });
  expect(readKept(path).replay!.schedule.operations).toEqual(stored.replay!.schedule.operations);
  expect(readFileSync(path, 'utf8').split('\n')[0]).toBe(text.split('\n')[0]);
});

test('a kept schedule has no secret and no absolute path', () => {
  const options = ['binary', 'data', 'password', 'mode'].map(
    (option) => `  ${option}: { summary: a setting, default: a, worthTrying: [b] }`,
  );
  const { schedule } = stored.replay!;
  const given = { binary: resolve('build/db'), data: '/srv/data/db', password: 'hunter2hunter2', mode: 'b' };
  const declared = options.map((line, at) => line.replace('[b]', `['${Object.values(given)[at]}']`));
  const file = `${readFileSync(join(example, 'tags.yaml'), 'utf8')}options:\n${declared.join('\n')}\n`;
  const outside = join(writeProject({ 'tags.yaml': file }), 'tags.yaml');
  const withSystem = (system: string, options = {}) => ({
    ...schedule,
    request: { ...schedule.request, system, options },
  });
  expect(() => portable(withSystem(outside))).toThrow('outside this directory');
  expect(portable(withSystem(join(example, 'tags.yaml'))).subject.request.system).toBe(
    'test/testdata/kept-v1/tags.yaml',
  );

  const kept = portable(withSystem(relative('', outside), given));
  expect(kept.requiredOptions).toEqual(['data', 'password']);
  expect(kept.subject.request.options).toEqual({ binary: '{{project}}/build/db', mode: 'b' });
  expect(inProject(kept.subject, '/ci/job').request.options).toMatchObject({ binary: '/ci/job/build/db' });
});

test('races and kept findings share the file of accepted findings', async () => {
  const race = '  - { finding: lost update, routes: [POST /a] } # ours\n';
  const file = join(writeProject({ 'accepted.yaml': `accept:\n${race}` }), 'accepted.yaml');
  await appendAccepted(file, [
    { kept: 'lost-write-kill', reason: '412' },
    { kept: 'deleted', reason: 'gone' },
  ]);
  expect(readFileSync(file, 'utf8')).toContain('# ours');
  expect(readAccepted(file).races).toEqual([{ finding: 'lost update', routes: ['POST /a'] }]);
  const { accepted, warnings } = readAcceptance(file, keptFiles([join(example, 'faultline-findings')]));
  expect(accepted).toMatchObject([{ name: 'lost-write-kill', reason: '412' }]);
  expect(warnings).toEqual([expect.stringContaining("accepts 'deleted', but there is no")]);
  writeFileSync(file, `accept:\n${race}  - kept: lost-write-kill\n`);
  expect(() => readAccepted(file)).toThrow(/:3:5: field 'accept.1.reason'/);
});

test('the findings of the examples open', () => {
  const paths = globSync(join(example, '../../../examples/*/faultline-findings/*.yaml'));
  expect(paths.length).toBeGreaterThan(4);
  for (const path of paths) expect(requestOfKept(readKept(path)), path).toBeDefined();
});
