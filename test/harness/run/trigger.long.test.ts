/** Faults that wait for a log line, through the command line. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { faultline } from '../../support/command-line.ts';

const directory = mkdtempSync(join(tmpdir(), 'small-raft-'));
cpSync(join(import.meta.dirname, '../../testdata/systems/small-raft'), directory, { recursive: true });
afterAll(() => rmSync(directory, { recursive: true }));

const program = join(directory, 'server.mjs');
const logsElections = "leader = name; console.error('elected: term', durable.term);";
writeFileSync(program, readFileSync(program, 'utf8').replace('leader = name;', logsElections));

const store = ['--store', join(directory, 'store')];
const settings = '--workload register --nodes 3 --rate 20 --seed 1 --time-limit 8s --environment simulated'.split(' ');
const system = ['--system', join(directory, 'small-raft.yaml')];

async function resultOf(...command: string[]) {
  const { stdout, stderr } = await faultline(...command, ...store, '--json');
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

const run = (nemesis: string, ...flags: string[]) =>
  resultOf('run', ...system, ...settings, '--nemesis', nemesis, ...flags);

const eventsIn = (dir: string): HistoryEvent[] =>
  readFileSync(join(dir, 'history.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

const clientEventsIn = (dir: string) =>
  eventsIn(dir).flatMap(({ index: _, ...event }) => (typeof event.process === 'number' ? [event] : []));

test.each(['pause', 'pause:leader'])('%s hits each new leader, and replays exactly', async (fault) => {
  const first = await run(String.raw`kill:leader=1s,${fault}=2s@/elected: term \d{1,3}/`);
  expect(first.verdict, first.why).toBe('pass');
  const { value } = eventsIn(first.dir).find(({ f }) => f === 'pause-start')!;
  const { target, trigger } = value as { target: { nodes: string[] }; trigger: { node: string; line: string } };
  expect(target.nodes).toEqual([trigger.node]);
  expect(trigger.line).toMatch(/^elected: term \d+$/);

  const [{ run: again }] = await resultOf('replay', first.dir);
  expect(again.verdict, again.why).toBe('pass');
  expect(clientEventsIn(again.dir)).toEqual(clientEventsIn(first.dir));
});

test('the story of a violation quotes the line', async () => {
  // With more clients, the first stale read precedes every fault.
  const flags = ['--option', 'followers=read-locally', '--concurrency', '1'];
  const { diagnosis } = await run('kill:leader=1s,partition=3s@/elected/', ...flags);
  const text = expect.stringMatching(/^(n\d) is partitioned from .* after \1 logs "elected: term \d+"$/);
  expect(diagnosis.story).toContainEqual(expect.objectContaining({ text }));
});

test('a typo is undecided, also in a later check', async () => {
  const { verdict, why, dir } = await run('kill:leader=1s,pause@/elcted/');
  expect(verdict).toBe('undecided');
  expect(why).toContain("fault 'pause' was never injected: no node logged a line that matches /elcted/");
  expect((await faultline('check', dir)).code).toBe(2);
});

test('a replay in which the line does not come is undecided', async () => {
  const path = join((await run('kill:leader=1s,pause@/elected/')).dir, 'schedule.json');
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll('/elected/', '/chosen/'));
  const [
    {
      run: { verdict, why },
    },
  ] = await resultOf('replay', path);
  expect(verdict).toBe('undecided');
  expect(why).toMatch(/the replay left out .* of fault 'pause': no node logged a line that matches \/chosen\//);
});

test.each([
  [['--nemesis', 'kill@/(/', ...system], 'invalid trigger "@/(/" for kill: unterminated group'],
  [['--nemesis', 'kill@/a/', '--system', 'raft-kv'], 'a simulated reference system writes no log'],
])('refuses %j', async (flags, message) => {
  const { code, stderr } = await faultline('run', ...settings, ...store, ...flags);
  expect([code, stderr.replaceAll(/\s+/g, ' ')]).toEqual([64, expect.stringContaining(message)]);
});
