import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parseCampaign, readCampaignFile } from '../../../harness/campaign/planning/campaign-file.ts';
import { resolveSchedule } from '../../../harness/cli/resolve-schedule.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { serialiseSchedule } from '../../../harness/store/schedule/schedule.ts';
import { parseSchedule } from '../../../harness/store/schedule-file.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { simulate } from '../environments/simulation.ts';

const directory = temporaryStore();
afterAll(() => directory.remove());

function file(name: string, content: string | Uint8Array): string {
  const path = join(directory.path, name);
  writeFileSync(path, content);
  return path;
}

const bigEndian = (text: string): Uint8Array => Buffer.from(text, 'utf16le').swap16();

/** The encodings and line endings in which editors and shells save text. */
const encodings: readonly (readonly [name: string, save: (text: string) => string | Uint8Array])[] = [
  ['UTF-8 with a byte-order mark', (text) => `\ufeff${text}`],
  ['UTF-16, as PowerShell writes it', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16 of the other byte order', (text) => bigEndian(`\ufeff${text}`)],
  ['Windows line ends', (text) => text.replaceAll('\n', '\r\n')],
  ['old Mac line ends', (text) => text.replaceAll('\n', '\r')],
];

const campaign = '# nightly, für alle\nworkloads: [register, set]\nnemeses: kill\nnodes: 3\n';
const system = [
  ...['name: store', 'summary: Übergröße', 'external: { urls: [http://127.0.0.1:1] }'],
  ...['serves: [read, write, cas]', ''],
].join('\n');

describe('files parse identically in any encoding and line ending:', () => {
  test.each(encodings)('a campaign and a system in %s', (_, save) => {
    expect(readCampaignFile(file('c.yaml', save(campaign)))).toEqual(parseCampaign(campaign, 'c.yaml'));
    expect(systemNamed(file('s.yaml', save(system)))).toMatchObject({ name: 'store', summary: 'Übergröße' });
  });

  test('a schedule', async () => {
    const { schedule } = await simulate({ timeLimit: '100ms' });
    const text = serialiseSchedule(schedule!);
    for (const [, save] of encodings)
      expect({ schedule: await resolveSchedule(file('schedule.json', save(text)), { store: '' }) }).toEqual(
        parseSchedule(text),
      );
  });
});

test('names the encoding of UTF-16 without a byte-order mark', () => {
  const unmarked = Buffer.from('name: it', 'utf16le');
  expect(() => systemNamed(file('unmarked.yaml', unmarked))).toThrow('UTF-16 with a byte-order mark');
});

test('rejects invalid Unicode instead of replacing characters', () => {
  const windows = Buffer.from(system, 'latin1');
  expect(() => systemNamed(file('windows.yaml', windows))).toThrow(
    /^system file .*windows\.yaml: the file is not valid UTF-8.*; save it as UTF-8/,
  );
});

describe('campaign file shorthand', () => {
  test.each([
    ['workloads: register, set', { workloads: ['register', 'set'] }],
    ['nemeses: partition,kill', { nemeses: ['partition,kill'] }],
    ['nodes: "3"\nrepeat: "2"', { nodes: 3, repeat: 2 }],
    ['time-limit: 30 s', { 'time-limit': '30 s' }],
  ])('%j', (text, matrix) => expect(parseCampaign(text, 'c.yaml')).toEqual([matrix]));

  test.each(['', '# workloads: register\n', '---\n', '{}', '[]'])('%j is rejected as empty', (text) => {
    expect(() => parseCampaign(text, 'c.yaml')).toThrow('campaign file c.yaml: the file is empty');
  });
});
