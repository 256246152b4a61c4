import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { appendFile, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { loadBundle } from '../../../harness/report/bundle.ts';
import { collectHistoryData } from '../../../harness/report/collect.ts';
import { rowOf } from '../../../harness/report/data/operations.ts';
import { readRunFiles, reportOfHistory } from '../../../harness/report/run-files.ts';
import { historyPage, writeReport } from '../../../harness/report/write-report.ts';
import { files } from '../../../harness/store/names.ts';
import { sampleVerdict } from '../store/sample-run.ts';
import { embedded } from './embedded.ts';
import { sampleHistory } from './sample-history.ts';
import { writeSampleRun } from './sample-store.ts';

let store: string;
beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'faultline-report-'));
});
afterEach(() => rm(store, { recursive: true, force: true }));

describe('report.html', () => {
  test('embeds the whole run', async () => {
    const options = { operations: 3000, seed: 11, staleRead: true };
    const run = await writeSampleRun(store, options);
    const path = await writeReport(run);
    expect(path).toBe(join(run, files.report));
    const report = embedded(await readFile(path, 'utf8'));
    const { operations } = collectHistoryData(historyOf(sampleHistory(options).events));
    expect(report.operations).toEqual(operations);
    expect(report.total).toBe(3000);
    expect(report.verdict?.verdict).toBe('violation');
    expect(report.run).toEqual(JSON.parse(await readFile(join(run, files.run), 'utf8')));
    expect(report.logs.map((log) => log.node).sort()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
    expect(report.bands.length).toBeGreaterThan(0);
    expect(report.problems).toEqual([]);
  });

  test('references no external resources', async () => {
    const page = await readFile(await writeReport(await writeSampleRun(store, { operations: 20, seed: 1 })), 'utf8');
    expect(page).toContain("default-src 'none'");
    expect(page).not.toMatch(/<(link|img|iframe|script[^>]* src)/);
    expect(page).not.toMatch(/url\(/);
  });

  test('no value of a history, a verdict or a name becomes markup', async () => {
    const evil = '</script><script>alert(1)</script><!--"\'&';
    const verdict = sampleVerdict({ verdict: 'violation', why: evil, findings: [] });
    const run = await writeSampleRun(store, { operations: 1, seed: 1, verdict, run: { system: evil } });
    const event: HistoryEvent = {
      index: 2,
      time: 1e9,
      process: 99,
      type: 'invoke',
      f: evil,
      key: evil,
      value: { a: evil },
    };
    await appendFile(join(run, files.history), `${JSON.stringify(event)}\n`);
    const page = await readFile(await writeReport(run), 'utf8');
    expect(page.match(/<script/g)).toHaveLength(4);
    expect(page.match(/<\/script/g)).toHaveLength(4);
    expect(page).not.toContain('alert(1)</script>');
    expect(page).not.toContain('<!--');
    const report = embedded(page);
    expect(report.title).toContain(evil);
    expect(rowOf(report.operations, 1)).toMatchObject({ f: evil, key: evil });
  });

  test('an operation may have the name of a built-in property', async () => {
    const run = await writeSampleRun(store, { operations: 1, seed: 1 });
    const event: HistoryEvent = {
      index: 2,
      time: 5,
      process: 99,
      type: 'invoke',
      f: 'constructor',
      phase: '__proto__',
    };
    await appendFile(join(run, files.history), `${JSON.stringify(event)}\n`);
    const report = await readRunFiles(run);
    expect(Object.entries(report.counts)).toContainEqual([
      '__proto__',
      { constructor: { ok: 0, failed: 0, unknown: 1 } },
    ]);
  });
});

describe('an interrupted run', () => {
  test('has a report without a verdict, and mentions the truncated last line', async () => {
    const run = await writeSampleRun(store, { operations: 50, seed: 2, verdict: null });
    const history = join(run, files.history);
    await truncate(history, (await readFile(history)).length - 20);
    const report = embedded(await readFile(await writeReport(run), 'utf8'));
    expect(report.verdict).toBeUndefined();
    expect(report.problems).toEqual(['the last line of history.jsonl is truncated']);
    expect(report.total).toBe(50);
  });

  test('has a report even if its directory is empty', async () => {
    const report = embedded(await readFile(await writeReport(store), 'utf8'));
    expect(report.run).toBeUndefined();
    expect(report.operations.length).toBe(0);
    expect(report.problems.join()).toMatch(/history\.jsonl cannot be read: ENOENT/);
  });

  test('names the file that cannot be parsed', async () => {
    const run = await writeSampleRun(store, { operations: 5, seed: 2 });
    await writeFile(join(run, files.verdict), '{"version":1}');
    await writeFile(join(run, files.history), 'not json\n{"index":0}\n');
    const { problems } = await readRunFiles(run);
    expect(problems[0]).toMatch(/^verdict\.json cannot be read/);
    expect(problems[1]).toBe('2 lines of history.jsonl are not valid events; the first is line 1');
  });
});

test('a bare history has the same page', async () => {
  const to = join(store, 'report.html');
  const history = historyOf(sampleHistory({ operations: 40, seed: 3 }).events);
  writeFileSync(to, await historyPage(history, 'etcd_003.log', sampleVerdict()));
  const report = embedded(await readFile(to, 'utf8'));
  expect(report).toMatchObject({ title: 'etcd_003.log', run: undefined, total: 40, problems: [] });
});

test('a history without times is drawn in event order, with a notice', () => {
  const { events } = sampleHistory({ operations: 40, seed: 3 });
  const timeless = historyOf(events.map(({ time: _, ...event }) => event));
  const { operations, problems, endNs } = reportOfHistory(timeless, 'timeless.edn', sampleVerdict());
  expect(problems).toEqual([expect.stringContaining('missing or non-monotonic times')]);
  expect(operations.columns.invokedNs[1]! - operations.columns.invokedNs[0]!).toBeGreaterThanOrEqual(1e6);
  expect(endNs).toBe((timeless.eventCount - 1) * 1e6);
});

test('two processes can build a missing bundle concurrently', async () => {
  const cache = join(store, 'cache');
  const script = join(import.meta.dirname, 'bundle-builder.ts');
  const builders = [1, 2].map(() =>
    spawn(process.execPath, [script, cache], { stdio: ['ignore', 'inherit', 'inherit'] }),
  );
  const codes = await Promise.all(builders.map(async (builder) => (await once(builder, 'exit'))[0]));
  expect(codes).toEqual([0, 0]);
  expect((await readdir(cache)).map((name) => name.replace(/^[0-9a-f]{16}/, 'digest'))).toEqual(['digest.json']);
});

test('a bundle is returned even if the cache cannot be written', async () => {
  await writeFile(join(store, 'file'), '');
  const { css } = await loadBundle('overview', join(store, 'file', 'cache'));
  expect(css.length).toBeGreaterThan(1000);
});
