import { writeFileSync } from 'node:fs';
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { historyPage, writeReport } from '../../../harness/report/write-report.ts';
import { files } from '../../../harness/store/names.ts';
import { sampleVerdict } from '../store/sample-run.ts';
import { noBrowser, openReport, startBrowser, turnTo } from './browser.ts';
import { reportOfCycle } from './cycle.ts';
import { events, findingOf, SampleFeed } from './feed/sample-feed.ts';
import { sampleDiagnosis } from './sample-diagnosis.ts';
import { reportOfRequests, seatSoldTwice } from './sample-invariants.ts';
import { type SampleRunOptions, writeSampleRun } from './sample-store.ts';

const axe = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

interface Violation {
  readonly id: string;
  readonly impact: string;
  readonly nodes: readonly { readonly html: string }[];
}

describe.skipIf(noBrowser !== undefined)(`the first screen of a run ${noBrowser ?? ''}`, () => {
  let store: string;
  let browser: Browser;
  let page: Page;
  let complaints: string[];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'faultline-first-screen-'));
    browser = await startBrowser();
    const staleRead = await writeReport(await violation());
    ({ page, complaints } = await openReport(browser, staleRead, {
      permissions: ['clipboard-read', 'clipboard-write'],
    }));
  });
  afterAll(async () => {
    await browser?.close();
    await rm(store, { recursive: true, force: true });
  });
  afterEach(() => expect(complaints).toEqual([]));

  const open = (report: string): Promise<void> => turnTo(page, report);

  const violation = (options: Partial<SampleRunOptions> = {}, diagnosis = sampleDiagnosis()): Promise<string> => {
    const why = 'no order explains it';
    const findings = [{ checker: 'linearizable kv', verdict: 'violation' as const, why, operations: [0, 1] }];
    const verdict = sampleVerdict({ verdict: 'violation', why, findings, diagnosis });
    return writeSampleRun(store, { operations: 60, seed: 3, verdict, ...options });
  };

  /** Serious accessibility violations, with the elements concerned. */
  async function seriousAccessibilityIssues(): Promise<string[]> {
    // The page's content security policy rules out `addScriptTag`.
    await page.evaluate(await readFile(axe, 'utf8'));
    const { violations } = await page.evaluate<{ violations: Violation[] }>('axe.run()');
    const grave = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
    return grave.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
  }

  test('shows what failed, where and when, without scrolling', async () => {
    await expect(page.locator('h1').innerText()).resolves.toBe('Stale read at n3');
    const header = await page.locator('header').innerText();
    expect(header).toMatch(/^violation · raft-kv reads=lease · register · .*seed 3 · 60 of 60 operations succeeded/);
    expect(header).toContain('n3 was partitioned from the others');
    const story = page.locator('.story');
    expect((await story.innerText()).replaceAll(/\s+/g, ' ')).toBe(
      '0.001 s client 0 writes 7 to k1 at n5: ok 0.010 s n3 is partitioned 0.020 s client 1 reads k1 at n3: 3',
    );
    const { y, height } = (await story.boundingBox())!;
    expect(y + height).toBeLessThan(900);
    expect(await page.locator('.picture').innerText()).toContain('5 stale reads over time');
  });

  test('each line of the story links to its position on the timeline', async () => {
    const links = page.locator('.story a');
    expect(await links.evaluateAll((all) => all.map((link) => link.getAttribute('href')))).toEqual([
      '#operation=0',
      expect.stringMatching(/^#from=[\d.]+&to=[\d.]+$/),
      '#operation=1',
    ]);
  });

  test('copies the failure for an issue, and the command that repeats it', async () => {
    const copying = (button: string) => {
      const copy = page.getByRole('button', { name: button });
      return { copy, status: page.locator('.copy', { has: copy }).getByRole('status') };
    };
    const copied = async (button: string): Promise<string> => {
      const { copy, status } = copying(button);
      await copy.click();
      await status.getByText('copied').waitFor();
      return page.evaluate('navigator.clipboard.readText()');
    };
    const markdown = await copied('Copy for an issue');
    expect(markdown).toContain('### Stale read at n3');
    expect(markdown).toContain('0.020 s  client 1 reads k1 at n3: 3');
    expect(markdown).toMatch(/\|- writes 7 to k1: ok -+\|/);
    expect(await copied('Copy command')).toBe('faultline run --system raft-kv --workload register --seed 3');
    expect(markdown).toContain('faultline run --system raft-kv --workload register --seed 3');
  });

  test('saves the picture as SVG and as PNG, in the light theme even in dark mode', async () => {
    await page.emulateMedia({ colorScheme: 'dark' });
    const saved = async (button: string): Promise<Buffer> => {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: button }).click(),
      ]);
      return readFile(await download.path());
    };
    const svg = (await saved('Save SVG')).toString();
    expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"/);
    expect(svg).toMatch(/fill="rgb\(28, 34, 40\)"[^>]*>Stale read at n3</);
    expect(svg).not.toMatch(/href|class=|var\(/);
    const png = await saved('Save PNG');
    expect(png.subarray(1, 4).toString()).toBe('PNG');
    expect(png.readUInt32BE(16)).toBe(2400);
  });

  test.each([
    ['dark', 1280],
    ['light', 360],
  ] as const)('is accessible: %s, %i pixels wide', async (colorScheme, width) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    for (const folded of await page.locator('details:not([open]) > summary').all()) {
      if (await folded.isVisible()) await folded.click();
    }
    expect(await seriousAccessibilityIssues()).toEqual([]);
    await expect.poll(() => page.evaluate('document.documentElement.scrollWidth')).toBe(width);
  });

  test('shows a violated invariant with its rows and requests, as text', async () => {
    const note = '<img src=x onerror=alert(1)>';
    const { history, report } = reportOfRequests(seatSoldTwice(note));
    const to = join(store, 'invariant.html');
    writeFileSync(to, await historyPage(history, 'tickets', report.verdict!));
    await open(to);
    expect(await page.locator('h1').innerText()).toBe('Invariant "no seat is sold twice" was violated');
    expect(await page.locator('.offending td').allInnerTexts()).toEqual(['3', '7', note]);
    expect(await page.locator('.story').innerText()).toMatch(/POST \/shows\/3\/seats\/7 → 201.*onerror/s);
    expect(await page.locator('img').count()).toBe(0);
    expect(await seriousAccessibilityIssues()).toEqual([]);
  });

  test('draws a dependency cycle with a reason for each arrow, at any width', async () => {
    await open(await reportOfCycle(join(store, 'cycle.html')));
    const drawing = page.locator('.transactions');
    expect((await drawing.innerText()).replaceAll(/\s+/g, ' ')).toBe(
      'Each arrow points to a transaction that must come later. They form a cycle, so no valid order exists. ' +
        'T1 client 2, 0.002 s to 0.005 s read "y" as [2] read "x" as [] ' +
        'T1 did not see what T2 wrote T1 read "x" as [], without the 1 that T2 appended ' +
        'T2 client 0, 0.000 s, outcome unknown appended 1 to "x" and 1 more on other keys ' +
        'T3 read what T2 wrote T2 appended 1 to "x", and T3 read it ' +
        'T3 client 1, 0.001 s to 0.004 s read "x" as [1] appended 2 to "y" ' +
        'T1 read what T3 wrote (back to T1) T3 appended 2 to "y", and T1 read it',
    );
    await page.setViewportSize({ width: 320, height: 800 });
    await expect.poll(() => page.evaluate('document.documentElement.scrollWidth')).toBe(320);
  });

  test('shows a feed beside its writes as text, and links each anomaly to the timeline', async () => {
    const key = `w/<img src=x onerror="alert(1)">${'long'.repeat(10)}`;
    const feed = new SampleFeed();
    const subscribe = feed.subscribe(0, 0);
    feed.subscribe(1, 0);
    const write = feed.put(key, 1, 1);
    feed.put('w/a', 2, 2);
    feed.watch(1, events([1, key, 1]));
    const common = { watcher: 0, subscribe, watch: feed.watch(0, events([2, 'w/a', 2]), events([2, 'w/a', 2])) };
    const finding = findingOf(
      { ...common, kind: 'lost-event', message: 0, position: 1, key, write },
      { ...common, kind: 'duplicate-event', message: 1, position: 2, key: 'w/a' },
    );
    const to = join(store, 'feed.html');
    const verdict = sampleVerdict({ verdict: 'violation', why: finding.why, findings: [finding] });
    writeFileSync(to, await historyPage(feed.history(), 'feed.jsonl', verdict));
    await open(to);
    const marked = page.locator('.feed .refused');
    expect((await marked.innerText()).replaceAll(/\s+/g, ' ')).toBe(
      `1 put ${key} 1 client 0 at n1, 0.004 s, ok ✗ missing another subscription received it: watcher 1 at n2, 0.008 s`,
    );
    expect(await page.locator('img').count()).toBe(0);
    expect(await seriousAccessibilityIssues()).toEqual([]);
    await expect.poll(() => page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    await page.getByLabel('anomaly').selectOption('duplicate event at position 2, watcher 0');
    await expect.poll(() => marked.innerText()).toMatch(/✗ repeated[\s\S]*message 1,[\s\S]*message 2,/);
    await marked.getByRole('link').last().click();
    await page.getByRole('heading', { name: 'watcher 0 receives 2: put w/a 2; 2: put w/a 2' }).waitFor();
  });

  test('an overload and the notes of checkers are next to the verdict, and errors are listed', async () => {
    const verdict = sampleVerdict({
      verdict: 'undecided',
      coverage: [{ name: 'rate', ok: true, what: 'the machine was too slow', cause: 'overload' }],
      findings: [
        { checker: 'mine', verdict: 'pass', why: '', operations: [], details: { notes: ['one row was skipped'] } },
      ],
      errors: [{ f: 'write', outcome: 'unknown', count: 12, example: 'status 500: no such row' }],
    });
    await open(await writeReport(await writeSampleRun(store, { seed: 97, operations: 100, verdict })));
    expect(await page.locator('.banner').innerText()).toMatch(
      /the machine was too slow[\s\S]*mine: one row was skipped/,
    );
    expect(await page.locator('[aria-label="Most frequent errors"]').textContent()).toContain(
      'status 500: no such row',
    );
  });

  test('an undecided run shows the missing evidence and advice', async () => {
    const what = "fault 'kill' was never injected";
    const coverage = [{ name: 'kill took hold', ok: false, what }];
    const verdict = sampleVerdict({ verdict: 'undecided', why: what, coverage });
    await open(await writeReport(await writeSampleRun(store, { operations: 20, seed: 8, verdict })));
    expect(await page.locator('.open-questions').innerText()).toMatch(
      /fault 'kill' was never injected[\s\S]*--time-limit[\s\S]*faultline doctor/,
    );
  });

  test('an interrupted run is marked as such and shows the recorded data', async () => {
    await open(await writeReport(await writeSampleRun(store, { operations: 200, seed: 8, verdict: null })));
    expect(await page.locator('header').innerText()).toMatch(/^interrupted[\s\S]*before it was checked/);
    expect(await page.locator('#timeline').count()).toBe(1);
  });

  test('markup from any source is shown as text', async () => {
    const evil = '</script><img src=x onerror="alert(1)">';
    const turning = `${'long'.repeat(100)}\u202e`;
    const story = [{ atNs: 0, text: evil, operation: 0 }];
    const diagnosis = sampleDiagnosis({ headline: evil, sentence: evil, story });
    const run = await violation({ run: { system: evil, workload: turning, options: { [evil]: evil } } }, diagnosis);
    await writeFile(join(run, files.nodeLog('n1')), `${evil}\n`);
    await appendFile(join(run, files.nodeLog('n2')), `${evil}\n`);
    await open(await writeReport(run));
    expect(await page.locator('h1').innerText()).toBe(evil);
    expect(await page.locator('.subject').innerText()).toContain(evil);
    expect(await page.locator('.story').innerText()).toContain(evil);
    await page.locator('.logs li', { hasText: evil }).first().waitFor();
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('.subject').innerText()).toContain('long\\u202e');
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
  });
});
