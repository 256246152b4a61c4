/** What earlier commits stored must open whole. `test/testdata/stores/README.md` describes the examples. */

import { cpSync, globSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { serve } from '../../../harness/cli/serve/server.ts';
import { unpackInspection } from '../../../harness/report/data/inspection.ts';
import { unpackReport } from '../../../harness/report/data/report.ts';
import type { StoreUpdate } from '../../../harness/report/overview/updates.ts';
import { readRecipe } from '../../../harness/store/recurrence.ts';
import { CommandHost } from '../../support/command-host.ts';
import { nightlyIf } from '../../support/nightly.ts';
import { writeProject } from '../../support/project.ts';
import { canRun } from '../extensions/web-apps/race/suite/installed.ts';
import { groups } from '../extensions/web-apps/race/suite/suite.ts';

const root = join(import.meta.dirname, '../../..');
const examples = join(root, 'test/testdata/stores');
const exitCodes = { pass: 0, violation: 1, undecided: 2 };

const host = new CommandHost();
afterAll(() => host.end());

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

/** A copy of an example. After the test, every file of the example must be unchanged in it. */
function open(example: string) {
  const original = join(examples, example);
  const directory = writeProject({});
  cpSync(original, directory, { recursive: true, verbatimSymlinks: true });
  onTestFinished(() => {
    for (const file of globSync(['**/*.{json,jsonl,yaml,log}', '*/.resume/*'], { cwd: original }))
      expect(read(directory, file), file).toBe(read(original, file));
  });
  async function faultline(line: string) {
    const { code, stdout, stderr } = await host.run({ directory, words: line.split(' ') });
    // Without the line breaks of wrapping.
    return { code, stdout, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') };
  }
  return { directory, faultline };
}

/** Serves a store, and returns what its page receives first. */
async function served(store: string) {
  const server = await serve({ store, port: 0, name: 'test' });
  onTestFinished(() => server.close());
  const get = (path: string) => fetch(`${server.url}${path}`);
  return { get, ...((await (await get('news')).json()) as StoreUpdate) };
}

/** The data that a report page shows. */
function pageOf(path: string) {
  const html = read(path);
  const data = (id: string) => inflateRawSync(Buffer.from(new RegExp(`id="${id}">([^<]*)`).exec(html)![1]!, 'base64'));
  return { ...unpackReport(data('data')), inspection: unpackInspection(data('inspection')) };
}

/** The faults that the timeline shows during the load. A replay may aim them at other nodes, which have the same roles. */
function faultsOn({ run, spans }: ReturnType<typeof pageOf>): string[] {
  const endNs = run!.phases.find(({ name }) => name === 'load')!.endNs!;
  return spans.filter(({ state, fromNs }) => state !== 'leader' && fromNs < endNs).map(({ state }) => state);
}

interface StoredVerdict {
  readonly verdict: keyof typeof exitCodes;
  readonly why: string;
  readonly diagnosis?: { readonly headline: string };
}

interface StoredRecord {
  readonly system: string;
  readonly environment: string;
  readonly timeLimitMs: number;
  readonly faults: readonly unknown[];
}

interface StoredOperation {
  readonly f: string;
  readonly key?: string;
}

interface StoredEvent extends StoredOperation {
  readonly type: string;
}

interface ScheduledOperation extends StoredOperation {
  readonly atMs: number;
}

const labelOf = ({ f, key }: StoredOperation): string => `${f} ${key}`;

const invocationsIn = (run: string): StoredEvent[] =>
  read(run, 'history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as StoredEvent)
    .filter(({ type }) => type === 'invoke');

/** Names that the examples use, and that are shown under their documented names. */
const oldNames = /double-reign|sleeping-leader|cut-off-voter|patience-ms|majority/;

/** The numbers and sentences of a record, whatever its fields are called. */
function factsIn(value: unknown): unknown[] {
  if (typeof value === 'number') return [value];
  if (typeof value === 'string') return value.includes(' ') && !oldNames.test(value) ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, field]) => (name === 'version' ? [] : factsIn(field)));
}

/** A run that was interrupted before its load has no schedule. */
const runs = globSync('*/*/*/2*/schedule.json', { cwd: examples })
  .sort()
  .map((file) => {
    const [example, store, ...rest] = dirname(file).split('/') as [string, string, ...string[]];
    return { example, store, id: rest.join('/'), name: dirname(file) };
  });

const soakRun = 'soak-b527a191/store/raft-kv-register-partition/20270108T194021.254Z-2';

/** The runs whose replay has another verdict. */
const replayedVerdicts: Readonly<Record<string, StoredVerdict['verdict']>> = {
  // The stale read was recorded after the time limit, at which a replay stops.
  [soakRun]: 'undecided',
  // Too few operations fell within the proven part of the scenario. A replay counts all of its time.
  'runs-52012d6c/store/raft-kv-register-double-reign/20270108T193952.029Z-1': 'pass',
  // It had no concurrent swaps from one value, which a replay does not require.
  'campaign-e46dd270/store/raft-kv-register-none/20270108T203219.325Z-1': 'pass',
};

/** CI replays only the examples of this commit in real time. */
const sampledCommit = 'e46dd270';

test('the README describes every example', () => {
  const described = [...read(examples, 'README.md').matchAll(/^\| `([^`]+)`/gm)].map(([, name]) => name);
  expect(described.sort()).toEqual(globSync('*-*', { cwd: examples }).sort());
  expect(runs).toHaveLength(36);
});

describe.each(runs.map((run) => [run.name, run] as const))('%s', (name, { example, store, id }) => {
  const original = join(examples, name);
  const run = `${store}/${id}`;
  const stored = JSON.parse(read(original, 'verdict.json')) as StoredVerdict;
  const record = JSON.parse(read(original, 'run.json')) as StoredRecord;
  const invocations = invocationsIn(original);
  // The few operations of a correct cluster could leave a real run undecided on a busy machine.
  const environment = record.system === 'raft-kv' ? 'simulated' : record.environment;
  const isReal = environment !== 'simulated';

  test('is listed, judged and reported as it was stored', async () => {
    const { directory, faultline } = open(example);
    expect((await faultline(`runs --store ${store}`)).stdout).toMatch(new RegExp(`^${stored.verdict} .* ${run}$`, 'm'));

    const checked = await faultline(`check ${run}`);
    expect(checked.code, checked.text).toBe(exitCodes[stored.verdict]);
    expect(checked.text).toContain(`${stored.verdict} ${run} ${invocations.length} operations`);
    const reason = stored.verdict === 'undecided' ? stored.why : (stored.diagnosis?.headline ?? '');
    for (const part of reason.split(oldNames)) expect(checked.text).toContain(part);

    expect((await faultline(`report ${run}`)).code).toBe(0);
    const page = pageOf(join(directory, run, 'report.html'));
    expect(page).toMatchObject({ problems: [], total: invocations.length, verdict: { verdict: stored.verdict } });
    expect(page.run?.faults).toHaveLength(record.faults.length);

    const { runs: listed, get } = await served(join(directory, store));
    expect(listed).toContainEqual(expect.objectContaining({ id, verdict: stored.verdict, system: record.system }));
    const shown = new Set(factsIn(await (await get(`records/${id}`)).json()));
    expect(factsIn([record, stored]).filter((fact) => !shown.has(fact))).toEqual([]);
  });

  test('replays its operations and faults', nightlyIf(isReal && !example.endsWith(sampledCommit)), async () => {
    const { directory, faultline } = open(example);
    const replayed = await faultline(`replay ${run} --environment ${environment} --store replays`);
    expect(replayed.code, replayed.text).toBe(exitCodes[replayedVerdicts[name] ?? stored.verdict]);

    await faultline(`report ${run}`);
    const replay = join(directory, 'replays/latest');
    const before = pageOf(join(directory, run, 'report.html'));
    const after = pageOf(join(replay, 'report.html'));
    expect(new Set(faultsOn(after))).toEqual(new Set(faultsOn(before)));
    if (record.faults.length > 0) expect(faultsOn(after)).not.toEqual([]);
    if (isReal) return;

    // The load of a replay may include the recorded progress test, which only a simulated original has.
    const withLoadEnd = record.environment === 'simulated' ? before.run : after.run;
    expect(faultsOn({ ...after, run: withLoadEnd })).toHaveLength(faultsOn(before).length);
    const { operations } = JSON.parse(read(original, 'schedule.json')) as { operations: ScheduledOperation[] };
    const ofLoad = operations.filter(({ atMs }) => atMs < record.timeLimitMs);
    const issued = Map.groupBy(invocationsIn(replay), labelOf);
    for (const [label, { length }] of Map.groupBy(ofLoad, labelOf))
      expect(issued.get(label)?.length, label).toBeGreaterThanOrEqual(length);
  });
});

test.each([
  ['campaign-23b536e', 'store', 1, 'violation (2 runs: 1 violation, 1 pass)', 2],
  ['checkpoint-d6fb9ee1', 'store', 2, 'undecided (2 runs: 1 undecided, 1 pass)', 4],
  ['campaign-e46dd270', 'store', 1, 'violation (2 runs: 1 violation, 1 undecided)', 2],
  ['checkpoint-e46dd270', 'store', 2, 'undecided (2 runs: 1 undecided, 1 pass)', 4],
  ['campaign-52012d6c', 'shard-1 shard-2', 0, 'pass (2 runs: 2 pass)', 2],
])('the campaign of %s is merged and served', async (example, stores, code, summary, planned) => {
  const { directory, faultline } = open(example);
  const merged = await faultline(`merge ${stores} --store merged`);
  expect(merged).toMatchObject({ code, text: expect.stringContaining(summary) });
  expect((await served(join(directory, 'merged'))).campaigns).toMatchObject([{ planned }]);
  for (const store of stores.split(' ')) expect((await served(join(directory, store))).campaigns).toHaveLength(1);
});

test.each(['checkpoint-d6fb9ee1', 'checkpoint-e46dd270'])(
  '%s is refused because other code wrote it',
  async (example) => {
    const resumed = await open(example).faultline('campaign campaign.yaml --seed 1 --jobs 1 --resume');
    expect(resumed).toMatchObject({ code: 64, text: expect.stringContaining('was done with faultline 0.1.0') });
  },
);

test.each([
  ['seeds-23b536e', 0, ['pass 4 seeds: 0 violations', '978 events']],
  ['seeds-52012d6c', 2, ['pass 2 seeds: 0 violations', '288 events', 'undecided 2 seeds: 0 violations', '538 events']],
  ['seeds-e46dd270', 0, ['4 seeds: 0 violations', '1138 events']],
])('the seeds of %s are merged', async (example, code, parts) => {
  const merged = await open(example).faultline('merge shard-1 shard-2 --store merged');
  expect(merged.code, merged.text).toBe(code);
  for (const part of parts) expect(merged.text).toContain(part);
});

test('a soak is served with its failures and their shrunk run', async () => {
  const { soaks } = await served(join(open('soak-b527a191').directory, 'store'));
  const shrunk = { run: soakRun.split('/store/')[1], size: '1 fault, 2 operations' };
  const group = { kind: 'stale read', count: 9, headline: 'Stale read at n2', shrunk };
  expect(soaks).toMatchObject([{ state: 'ended', verdict: 'violation', seeds: 12, failed: 9, groups: [group] }]);
  expect(soaks[0]?.doubts).toHaveLength(2);
});

test('a soak of version 2 is served', async () => {
  const { soaks } = await served(join(open('soak-e46dd270').directory, 'store'));
  expect(soaks).toMatchObject([
    { verdict: 'violation', seeds: 8, failed: 4, groups: [{ kind: 'stale read', count: 4 }] },
  ]);
});

test.each([
  ['violation-13afd272', 'latest', 'node tags.mjs 24996'],
  ['requests-548e95a6', 'latest', 'curl -X PUT http://127.0.0.1:26046/sx0/2'],
  ['reproduction-e47334c1', 'store/tags-set-kill/20270108T194112.521Z-1', 'It reproduced in 3 of 3 replays.'],
])('the bug report of %s, %s has "%s"', async (example, run, part) => {
  const exported = await open(example).faultline(`export ${run} --format issue`);
  expect(exported).toMatchObject({ code: 0, text: expect.stringContaining(part) });
});

test('the timeline has the stored requests', async () => {
  const { directory, faultline } = open('requests-548e95a6');
  await faultline('report latest');
  const { operations } = JSON.parse(read(directory, 'store/latest/requests.json')) as { operations: unknown[] };
  expect(pageOf(join(directory, 'store/latest/report.html')).inspection.requests?.operations).toEqual(operations);
});

test.each([
  ['kept-018be638', 'stale-read-partition has recurred: Stale read at n1'],
  ['kept-52012d6c', 'wrong-total-partition-slow-disk has recurred: 3 reads found a wrong total balance'],
  ['kept-7dbf449f', 'lost-write-kill has recurred'],
  ['kept-e46dd270', 'lost-write-kill has recurred'],
  ['recipe-e46dd270', 'lost-write-kill has recurred'],
])('the finding of %s recurs', async (example, message) => {
  const tested = await open(example).faultline('test --confirm');
  expect(tested).toMatchObject({ code: 1, text: expect.stringContaining(message) });
});

test.each([
  'kept-7dbf449f/store/tags-set-kill/20270108T194826.265Z-1',
  'recipe-e46dd270/store/tags-set-kill/20270108T203726.027Z-1',
])('keep can read the recipe of %s', async (run) => {
  const { rate } = JSON.parse(read(examples, run, 'recipe.json'));
  expect(await readRecipe(join(examples, run))).toMatchObject({
    kind: 'lost write',
    request: { nemesis: 'kill' },
    rate,
  });
});

describe.each(['races-9ec188e2', 'races-e46dd270'])('%s', (example) => {
  const finding = 'lost update in accounts.balance';

  test('are served and reported', async () => {
    const { directory, faultline } = open(example);
    const { runs: listed } = await served(join(directory, 'store'));
    expect(listed).toMatchObject([{ verdict: 'violation', races: [{ verdict: 'violation' }, { verdict: 'pass' }] }]);
    expect((await faultline('report latest')).code).toBe(0);
    const page = read(directory, 'store/latest/report.html');
    for (const part of [finding, 'additions', 'select balance from accounts']) expect(page).toContain(part);
  });

  test.runIf(canRun(groups.traps!))('are replayed', async () => {
    const { directory, faultline } = open(example);
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
    expect(await faultline('replay latest')).toMatchObject({ code: 1, text: expect.stringContaining(finding) });
  });
});
