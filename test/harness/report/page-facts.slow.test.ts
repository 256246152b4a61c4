/** What a page says and shows is what the history and the run have. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { writeReport } from '../../../harness/report/write-report.ts';
import { condition } from '../../../harness/store/conditions.ts';
import { files } from '../../../harness/store/names.ts';
import { start } from '../../support/command-line.ts';
import { sampleVerdict } from '../store/sample-run.ts';
import { noBrowser, openReport, startBrowser, turnTo } from './browser.ts';
import { sampleDiagnosis } from './sample-diagnosis.ts';
import { writeSampleRun } from './sample-store.ts';

const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 });

describe.skipIf(noBrowser !== undefined)(`the facts on a page ${noBrowser ?? ''}`, () => {
  let store: string;
  let browser: Browser;
  let page: Page;
  let complaints: string[];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'faultline-facts-'));
    browser = await startBrowser();
    ({ page, complaints } = await openReport(
      browser,
      await writeReport(await writeSampleRun(store, { operations: 20, seed: 1 })),
    ));
  });
  afterAll(async () => {
    await browser?.close();
    await rm(store, { recursive: true, force: true });
  });
  afterEach(() => expect(complaints).toEqual([]));

  const textOf = (selector: string): Promise<string> => page.locator(selector).innerText();

  /** Three clients write, overwrite and read the old value. The events have no times. */
  async function openStaleRead(name: string, key: string, old: string, current: string): Promise<void> {
    const operations = [
      { f: 'write', value: old },
      { f: 'write', value: current },
      { f: 'read', value: old },
    ];
    const lines = operations.flatMap((fields, process) =>
      ['invoke', 'ok'].map((type) => JSON.stringify({ process, type, key, ...fields })),
    );
    const history = join(store, `${name}.jsonl`);
    const report = join(store, `${name}.html`);
    await writeFile(history, lines.join('\n'));
    await start(['check', history, '--model', 'register', '--report', report], { cwd: store }).ended;
    await turnTo(page, report);
  }

  test('the events of a history without times are 1 ms apart in the diagram and the timeline', async () => {
    await openStaleRead('untimed', 'colour', 'red', 'blue');
    await eventually(() => page.locator('.picture').textContent()).toMatch(/0\.004 s to 0\.005 s/);
    const labels = await page.locator('.picture text').allTextContents();
    const ticks = labels.filter((text) => /^[\d.]+ s$/.test(text));
    expect(new Set(ticks).size).toBe(ticks.length);
    expect(Number.parseFloat(ticks.at(-1)!)).toBe(0.005);
    expect(labels).toContain('the wrong response');
    await page.getByRole('button', { name: 'show the violation' }).click();
    await eventually(() => page.url()).toMatch(/#from=0&operation=4$/);
  });

  test('a right-to-left key stays to the left of its value', async () => {
    const key = 'שם העיר';
    const old = 'חיפה';
    await openStaleRead('hebrew', key, old, 'עכו');
    await page.locator('.story .culprit a').click();
    for (const line of ['.story .culprit', '.details h3']) {
      const leftOf = async (text: string) =>
        (await page.locator(line).getByText(text, { exact: true }).first().boundingBox())!.x;
      expect(await leftOf(key)).toBeLessThan(await leftOf(old));
      expect(await textOf(line)).not.toMatch(/\p{Bidi_Control}/u);
    }
  });

  test('the keyboard selects a first operation, and keeps the focus on the filter of its key', async () => {
    await openStaleRead('keyboard', 'colour', 'red', 'blue');
    await page.locator('.canvas-frame canvas').press('.');
    await eventually(() => textOf('.details h3')).toContain('write colour red');
    await page.getByRole('button', { name: 'only this key' }).press('Enter');
    await eventually(() => textOf(':focus')).toBe('all keys');
  });

  test('the story of another violation has its culprit and its links', async () => {
    const story = [{ atNs: 2e6, text: 'client 1 reads k1: 3', operation: 1, role: 'culprit' as const }];
    const diagnosis = sampleDiagnosis({ otherFailures: [{ kind: 'other', headline: 'Another one', story }] });
    const verdict = sampleVerdict({ verdict: 'violation', diagnosis });
    await turnTo(page, await writeReport(await writeSampleRun(store, { operations: 60, seed: 3, verdict })));
    await page.getByText('Another one').click();
    await page.locator('[aria-labelledby=also] .culprit a').click();
    await eventually(() => textOf('.details')).toContain('(event 1)');
  });

  test('faults are counted by kind, and a situation that never occurred is not met', async () => {
    const coverage = [0, 4].map((count) => ({
      ...condition('situation', `${count}`),
      ok: true,
      count,
      what: `${count} swaps`,
    }));
    const reached = { restarts: 3, faults: { partition: 9, kill: 3 }, overlapMs: 0, situations: {}, logEvents: {} };
    const run = { faults: [{ name: 'random-walk', injections: 7, proven: 6, evidence: [] }] };
    const verdict = sampleVerdict({ verdict: 'pass', coverage, reached });
    await turnTo(page, await writeReport(await writeSampleRun(store, { operations: 20, seed: 4, run, verdict })));
    expect(await textOf('header')).toContain('under 12 faults: partition (9) and kill (3)');
    expect(await textOf('[aria-labelledby=fair]')).toContain('12 faults in 7 injections, 6 of those proven');
    expect(await page.locator('.checks li').allTextContents()).toEqual(['not tested 0 swaps', 'met 4 swaps']);
  });

  test('a simulated run says where its unrequested faults came from, and why it has no requests', async () => {
    const args = 'run --system raft-kv --workload set --nemesis none --environment simulated --nodes 3 --rate 50';
    const { stdout } = await start([...args.split(' '), '--time-limit', '2s', '--seed', '1', '--json'], { cwd: store })
      .ended;
    await turnTo(page, JSON.parse(stdout).report);
    expect(await textOf('[aria-labelledby=fair]')).toMatch(/faults from [\d.]+ s on were not requested/);
    await page.locator('.canvas-frame canvas').press('.');
    expect(await textOf('.exchanges')).toContain('In simulation, a reference system');
  });

  test('a reload and the way back from a log keep the timeline in view, with the filter of the logs', async () => {
    const verdict = sampleVerdict({ verdict: 'violation', diagnosis: sampleDiagnosis() });
    const run = await writeSampleRun(store, { operations: 60, seed: 5, verdict });
    await writeFile(join(run, files.nodeLog('n1')), 'a needle\nsome hay\n');
    await turnTo(page, await writeReport(run));
    const isAtTimeline = `Math.abs(document.querySelector('#timeline')?.getBoundingClientRect().top) < 50`;
    async function expectPlace(): Promise<void> {
      await eventually(() => textOf('.logs small')).toBe('1 line');
      expect(await page.getByLabel('Filter the logs').inputValue()).toBe('needle');
      await eventually(() => page.evaluate(isAtTimeline)).toBe(true);
    }
    await page.getByLabel('Filter the logs').fill('needle');
    await eventually(() => page.url()).toContain('words=needle');
    await page.reload();
    await expectPlace();
    await page.getByRole('link', { name: 'n1.log' }).click();
    await page.waitForURL(/n1\.log$/);
    await page.goBack();
    await expectPlace();
  });
});
