import { join } from 'node:path';
import { expect, test } from 'vitest';
import { settingsOf } from '../../../../../harness/api/run.ts';
import { planRaces, planReplay, raceDefaults } from '../../../../../harness/extensions/web-apps/race/plan.ts';
import { racePage } from '../../../../../harness/extensions/web-apps/report/page.ts';
import { raceLines } from '../../../../../harness/extensions/web-apps/report/text.ts';
import { guessTitle, readRaceRecord } from '../../../../../harness/store/race-record.ts';
import { painter } from '../../../../../harness/support/terminal.ts';
import { all, groups, systemOf } from './suite/suite.ts';

const root = join(import.meta.dirname, '../../../../..');
const system = join(root, 'examples/tickets/tickets.yaml');
const request = { ...raceDefaults, system, options: {}, reduces: true, strict: false };

test.each([
  [{}, ['same-seet'], "unknown race 'same-seet': did you mean 'same-seat'?"],
  [{ nemesis: 'kill,partition' }, [], "unknown fault of a race 'partition'"],
  [{ preemptions: 0 }, [], '--preemptions: expected a whole number from 1'],
  [{ environment: 'docker' }, [], 'expected local or compose for races'],
  [{ recording: { record: 'npm' } }, ['test'], 'put a command in quotes'],
  [{ recording: { record: 'a', fromRequests: true } }, [], 'expected only one of'],
  [{ recording: { ignore: ['logs'] } }, [], 'are for derived races'],
  [{ recording: { disable: ['log'] } }, [], 'are for derived races'],
  [
    { recording: { record: 'a', disable: ['logs'] } },
    [],
    "--disable: unknown rule 'logs'; expected one of generated, ",
  ],
  [{ system: 'raft-kv' }, [], "system 'raft-kv' has no 'races'"],
])('%o %o is refused before anything starts', (changed, names, message) => {
  expect(() => planRaces({ ...request, ...changed }, names)).toThrow(message);
});

test.each([
  [all('a', 'b', 'c', 'd'), 'expected two or three requests'],
  [all('a', '{{show.body.id}}'), "races.one.concurrent.1.path: 'show.body.id': unknown name"],
  [{ concurent: [] }, 'races.one.concurent: unknown field'],
])('an invalid race is refused with its place', (one, message) => {
  expect(() => systemOf(groups.traps!, { races: { one } })).toThrow(message);
});

test('a misspelt rule of a listed race is refused with the names of all rules', () => {
  const definition = systemOf(groups.traps!, { races: { one: { ...all('a', 'b'), disable: ['logs'] } } });
  expect(() => planRaces({ ...request, ...settingsOf({ system: definition }) }, [])).toThrow(
    /^races.one.disable: unknown rule 'logs'; expected one of .*, log, /,
  );
});

test('the summary of a recording shows a guess whole, even after many notes', () => {
  const [result] = readRaceRecord(join(root, 'test/testdata/races/races.json')).results;
  const guess = `${guessTitle}: ${'and so on '.repeat(20)}--disable log`;
  const notes = Array.from({ length: 20 }, (_, at) => `note ${at}`);
  const layout = { width: 120, paint: painter(false), isBrief: true } as const;
  const lines = raceLines({ ...result!, routes: [], notes, limits: [guess] }, layout);
  expect(lines.join(' ').replaceAll(/ +/g, ' ')).toContain(guess);
});

test('a stored record of version 1 is shown, and its orders can be replayed', () => {
  const record = readRaceRecord(join(root, 'test/testdata/races/races.json'));
  expect(raceLines(record.results[0]!).join('\n')).toContain('bob  HTTP 409 {"error":"the seat is taken"}');
  expect(racePage(record, '')).toContain('this reply is lost');
  const { tasks } = planReplay(
    { ...record, settings: { ...record.settings, system } },
    { environment: 'local', options: {} },
  );
  expect(tasks.map(({ orders }) => orders)).toEqual([
    [{ isSerial: false, requests: [0, 0, 0, 1, 1, 1, 1, 1, 0, 0] }],
    [{ isSerial: true, requests: [0, 1], fault: { kind: 'lost-reply', step: 0 } }],
  ]);
});
