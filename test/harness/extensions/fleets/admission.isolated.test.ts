import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { configCampaign } from '../../../../harness/campaign/planning/config-campaign.ts';
import { pluggedIn } from '../../../../harness/config/built-in-systems.ts';
import { builtInCode, codeVersion } from '../../../../harness/config/code/code-version.ts';
import { activateConfig } from '../../../../harness/config/in-use.ts';
import { loadConfig } from '../../../../harness/config/load.ts';
import { admit, offeredCode, requiredCode } from '../../../../harness/extensions/fleets/admission.ts';
import { idOf, type WorkUnit } from '../../../../harness/run/jobs/job.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';

const project = mkdtempSync(join(tmpdir(), 'faultline-admission-'));
const write = (name: string, text: string): string => {
  writeFileSync(join(project, name), text);
  return join(project, name);
};
const noApi = async () => ({});
const systemFile = readFileSync(pluggedIn.get('etcd')!, 'utf8')
  .replace(/^name: etcd$/m, 'name: mine')
  .replace('values: [revision, none]', 'values: [revision, none, /listed/path]');

beforeAll(async () => {
  mkdirSync(join(project, 'systems'));
  write('systems/store.yaml', systemFile);
  const workload = "{ name: 'own', operations: ['read'], load: () => [], checkers: () => [] }";
  const config = `export default { systems: ['systems/store.yaml'], workloads: [${workload}], campaign: {} };`;
  await activateConfig(write('faultline.config.mjs', config), noApi);
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => rmSync(project, { recursive: true }));

const request = { ...defaults, workload: 'register', seed: 1, bugs: [], options: {} };
const unitWith = (changes: object, fields: object = {}): WorkUnit =>
  ({ kind: 'run', request: { ...request, ...changes }, place: 0, ...fields }) as WorkUnit;

test.each([
  unitWith({}, { campaign: '20261222T152601.053Z-shard2' }),
  unitWith({ nemesis: 'partition, pause:leader=1s..2s+3s', bugs: ['ack-before-fsync'], timeLimit: '30 sec' }),
  unitWith({ system: 'mine', environment: 'docker', options: { fencing: '/listed/path' } }),
  { repeat: 'always', request: { ...request, environment: 'simulated' }, kind: 'seed' } as const,
])('a worker admits what a submitter sends, with the same id: %#', (unit) => {
  const admitted = admit(JSON.parse(JSON.stringify({ code: requiredCode(unit), unit })));
  expect(admitted).toEqual({ unit });
  expect(idOf((admitted as { unit: WorkUnit }).unit)).toBe(idOf(unit));
});

test.each<[object, string, object?]>([
  [{ system: 'store.yaml' }, 'system'],
  [{ system: './store' }, 'system'],
  [{ system: 'maelstrom:node' }, 'use faultline campaign --shard'],
  [{ system: 'constructor' }, 'unknown system'],
  [{ workload: 'mine.ts' }, "add it to 'workloads'"],
  [{ environment: 'ssh' }, 'without --queue'],
  [{ environment: 'compose' }, 'without --queue'],
  [{ environment: 'external' }, 'without --queue'],
  ...['system', 'workload', 'nemesis', 'environment', 'concurrency', 'timeLimit', 'isolation'].map(
    (field): [object, string] => [{ [field]: '--config=x' }, `request.${field}`],
  ),
  [{ nemesis: 'kill,'.repeat(1000) }, 'request.nemesis'],
  [{ bugs: ['--help'] }, 'request.bugs.0'],
  [{ seed: -1 }, 'request.seed'],
  [{ options: { '-x': '1' } }, 'request.options'],
  [{ options: { constructor: '1' } }, 'options?'],
  [{ system: 'mine', options: { fencing: '/another/path' } }, 'expected a word or a number'],
  [{ command: 'ls' }, 'command'],
  [{}, 'campaign', { campaign: '../x' }],
  [{}, 'campaign', { campaign: '--store' }],
])('both sides refuse %j', (changes, why, fields) => {
  const unit = unitWith(changes, fields);
  expect(() => requiredCode(unit)).toThrow(new RegExp(why));
  for (const code of offeredCode()) expect(admit({ code, unit })).toEqual({ refusal: expect.stringMatching(why) });
});

test.each<[unknown, string]>([
  [unitWith({ workload: 'other' }), 'unknown workload'],
  [unitWith({ bugs: ['other'] }), 'unknown bug'],
  [unitWith({ options: { other: '1' } }), 'unknown option'],
  [unitWith({ nemesis: 'other' }), 'unknown fault'],
  [{ kind: 'seed', request }, 'request.environment'],
  [null, 'invalid job'],
])('a worker refuses what is not declared: %#', (unit, why) => {
  expect(admit({ code: builtInCode(), unit })).toEqual({ refusal: expect.stringContaining(why) });
});

test('a workload file is refused without being loaded', () => {
  const workload = write('loaded.cjs', 'globalThis.wasLoaded = true;');
  expect(admit({ code: builtInCode(), unit: unitWith({ workload }) })).toHaveProperty('refusal');
  expect(globalThis).not.toHaveProperty('wasLoaded');
});

test("only a unit that uses the config needs the config's code, and a refusal names both versions", () => {
  const [builtIn, own] = offeredCode();
  expect(own).toMatch(/^faultline .*, config [0-9a-f]{8}$/);
  expect([{}, { system: 'mine' }, { workload: 'own' }].map((one) => requiredCode(unitWith(one)))).toEqual([
    builtIn,
    own,
    own,
  ]);
  for (const code of [builtIn, 'faultline 0.0.1'])
    expect(admit({ code, unit: unitWith({ system: 'mine' }) })).toEqual({
      refusal: `the job needs ${code}, but this worker has ${own}`,
    });
});

test('a variable replaces the hash', () => {
  vi.stubEnv('FAULTLINE_CODE_VERSION', 'v7');
  expect(codeVersion(['mine'])).toBe(`${builtInCode()}, config v7`);
});

test('the version of a Maelstrom program covers its executable', () => {
  const a = write('a', 'one');
  const b = write('b', 'two');
  expect(new Set([[], [`maelstrom:${a}`], [`maelstrom:${JSON.stringify([a, b])}`]].map(codeVersion)).size).toBe(3);
});

test('a system file of the config is known by its name, also to campaigns and client processes', () => {
  const { system, reference } = plan({ ...request, system: 'mine' });
  expect([system.name, reference.config]).toEqual(['mine', join(project, 'faultline.config.mjs')]);
  expect(configCampaign()![0]!.systems).toEqual(['mine']);
});

test.each([
  ['missing', ['missing.yaml'], /systems\[0\]: .*missing\.yaml/],
  ['twice', ['systems/store.yaml', 'systems/store.yaml'], /two systems are named 'mine'/],
  ['taken', [pluggedIn.get('etcd')], /'etcd' is a built-in system/],
  ['name', ['etcd'], /or the path of a YAML or JSON system file/],
])('a mistake in the list of system files is reported: %s', async (name, systems, why) => {
  await expect(
    loadConfig(write(`${name}.mjs`, `export default ${JSON.stringify({ systems })}`), noApi),
  ).rejects.toThrow(why);
});
