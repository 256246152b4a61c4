import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { rowOf } from '../../../harness/report/data/operations.ts';
import { readRunFiles } from '../../../harness/report/run-files.ts';
import { writeReport } from '../../../harness/report/write-report.ts';
import { files } from '../../../harness/store/names.ts';
import { sampleVerdict } from '../store/sample-run.ts';
import { noBrowser, openReport, startBrowser } from './browser.ts';
import { journalOf, type Sent } from './messages/sample-journal.ts';
import { writeSampleRun } from './sample-store.ts';

const axe = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** Runs in the page. It is a string because the DOM types are not available here. */
const countRectangles = `
  window.rectangles = 0;
  const fillRect = CanvasRenderingContext2D.prototype.fillRect;
  CanvasRenderingContext2D.prototype.fillRect = function (...rectangle) {
    if (this.canvas.closest('.canvas-frame') !== null) window.rectangles++;
    return fillRect.apply(this, rectangle);
  };
`;

/** The visible text, without hidden or collapsed content. */
const textIn = (locator: Locator): Promise<string> => locator.innerText();

/** On a busy machine, a redraw after a reload takes longer than the default of one second. */
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 });

describe.skipIf(noBrowser !== undefined)(`the timeline of a run ${noBrowser ?? ''}`, () => {
  let store: string;
  let report: string;
  let browser: Browser;
  let page: Page;
  let complaints: string[];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'faultline-timeline-'));
    report = await writeReport(await writeSampleRun(store, { operations: 3_000, seed: 2, staleRead: true }));
    browser = await startBrowser();
    await open(report);
  });
  afterAll(async () => {
    await browser?.close();
    await rm(store, { recursive: true, force: true });
  });
  beforeEach(() => showAll());
  afterEach(() => expect(complaints).toEqual([]));

  async function open(path: string, options: BrowserContextOptions = {}): Promise<void> {
    ({ page, complaints } = await openReport(browser, path, options));
    await timeline().waitFor();
  }
  /** Resets the view: first an empty fragment, then the one for the whole run. */
  async function showAll(): Promise<void> {
    await page.evaluate(`document.activeElement.blur(); location.hash = '#nothing'; location.hash = '#timeline'`);
    await eventually(() => textIn(details())).toContain('Select an operation');
  }
  const timeline = () => page.locator('.canvas-frame canvas');
  const details = () => page.locator('.details');
  /** The pixels of the timeline after its next redraw. */
  async function picture(): Promise<string> {
    await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
    return page.evaluate<string>(`document.querySelector('.canvas-frame canvas').toDataURL()`);
  }
  /** The URL, once it reflects the settled view. */
  async function addressWith(part: string | RegExp): Promise<string> {
    await eventually(() => page.url()).toMatch(part);
    return page.url();
  }

  test('is zoomed and moved by wheel, drag and keys, and back', async () => {
    await timeline().scrollIntoViewIfNeeded();
    const whole = await picture();
    const box = (await timeline().boundingBox())!;
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
    await page.mouse.wheel(0, 40);
    await eventually(picture).toBe(whole); // not before it was clicked: the page scrolls
    await timeline().focus();
    await timeline().scrollIntoViewIfNeeded();
    await timeline().hover();
    await page.mouse.wheel(0, -800);
    const zoomed = await picture();
    expect(zoomed).not.toBe(whole);
    const now = (await timeline().boundingBox())!;
    await page.mouse.move(now.x + 500, now.y + 150);
    await page.mouse.down();
    await page.mouse.move(now.x + 300, now.y + 150, { steps: 4 });
    await page.mouse.up();
    const moved = await picture();
    expect(moved).not.toBe(zoomed);
    await timeline().press('+');
    expect(await picture()).not.toBe(moved);
    await page.mouse.move(0, 0);
    await timeline().press('0');
    await eventually(picture).toBe(whole);
  });

  test('groups rows by client or by node, and filters by key', async () => {
    const clients = await picture();
    await page.getByRole('combobox', { name: /^rows/ }).selectOption('by node');
    const nodes = await picture();
    expect(nodes).not.toBe(clients);
    await page.locator('#timeline').getByRole('combobox', { name: /^key/ }).selectOption('k3');
    expect(await picture()).not.toBe(nodes);
    await addressWith(/rows=nodes&key=k3$/);
  });

  test('shows the operation under a click, and its neighbours by keys', async () => {
    await timeline().press('v');
    await timeline().press('.');
    const first = await textIn(details());
    expect(first).toMatch(/client\s+\d+[\s\S]*invoked[\s\S]*completed/);
    await timeline().press('.');
    expect(await textIn(details())).not.toBe(first);
    await timeline().press(',');
    expect(await textIn(details())).toBe(first);
    await timeline().press('Escape');
    expect(await textIn(details())).toContain('Select an operation');
    const box = (await timeline().boundingBox())!;
    for (let x = 80; x < 800 && !(await textIn(details())).includes('invoked'); x += 25) {
      await timeline().click({ position: { x, y: box.height - 40 } });
    }
    expect(await textIn(details())).toMatch(/invoked[\s\S]*completed/);
  });

  test('search finds by field and steps through the matches', async () => {
    const whole = await picture();
    await page.getByRole('searchbox').fill('f:write outcome:unknown');
    await eventually(() => textIn(page.locator('.matches'))).toMatch(/^\d+ matches$/);
    expect(await picture()).not.toBe(whole);
    await page.getByRole('searchbox').press('Enter');
    const first = await textIn(details().locator('h3'));
    expect(first).toMatch(/^ *write k\d \d+ → \? unknown$/);
    await page.getByRole('button', { name: 'next' }).click();
    expect(await textIn(details().locator('h3'))).not.toBe(first);
    await page.getByRole('searchbox').fill('f:write nothing-has-this');
    await eventually(() => textIn(page.locator('.matches'))).toBe('no matches');
  });

  test('every view has a URL that restores it, and the back button steps through views', async () => {
    const whole = await picture();
    await timeline().press('v');
    const violation = await addressWith(/#from=[\d.]+&to=[\d.]+&operation=\d+$/);
    const seen = await picture();
    const detailsText = await textIn(details());
    await page.getByRole('combobox', { name: /^rows/ }).selectOption('by node');
    await addressWith('rows=nodes');
    await page.goBack();
    expect(page.url()).toBe(violation);
    await eventually(picture).toBe(seen);
    expect(await textIn(details())).toBe(detailsText);
    await page.goBack();
    await eventually(picture).toBe(whole);
    await page.goForward();
    await eventually(picture).toBe(seen);

    await showAll();
    await page.goto(violation); // within the document
    await eventually(picture).toBe(seen);
    await page.reload();
    await timeline().waitFor();
    await eventually(picture).toBe(seen);
    expect(await textIn(details())).toBe(detailsText);
  });

  test('opens on the violation, to which the back button returns', async () => {
    const whole = await picture();
    await timeline().press('v');
    const range = (await addressWith('operation=')).replace(/&operation=.*/, '');
    await page.goto(range);
    await eventually(() => textIn(details())).toContain('Select an operation');
    const violation = await picture();
    await page.goto(range.replace(/#.*/, ''));
    await timeline().waitFor();
    await eventually(picture).toBe(violation);
    await page.getByRole('button', { name: 'whole run' }).click();
    await addressWith('#timeline');
    await eventually(picture).toBe(whole);
    await page.goBack();
    await eventually(picture).toBe(violation);
  });

  test('a link to an operation selects it and goes there', async () => {
    await page.evaluate(`location.hash = '#operation=0'`);
    await addressWith(/#from=0&to=[\d.]+&operation=0$/);
    await eventually(() => textIn(details())).toContain('(event 0)');
    const isSeen = `document.querySelector('#timeline').getBoundingClientRect().top < innerHeight / 2`;
    await eventually(() => page.evaluate(isSeen)).toBe(true);
    await page.goBack();
    await eventually(() => textIn(details())).toContain('Select an operation');
  });

  /** Checks a search with a selected match, which shows every element around the timeline. */
  async function isAccessible(): Promise<void> {
    await page.getByRole('searchbox').fill('outcome:unknown');
    await page.getByRole('searchbox').press('Enter');
    await page.getByText('Faults and leaders as text').click();
    await page.evaluate(await readFile(axe, 'utf8'));
    const { violations } = await page.evaluate<{ violations: { impact: string }[] }>(`axe.run('#timeline, .charts')`);
    expect(violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
  }

  test('accessible, and no wider than the window', () => isAccessible());

  test('accessible in a mobile viewport in dark mode, with pinch to zoom', async () => {
    await open(report, { viewport: { width: 360, height: 740 }, hasTouch: true, colorScheme: 'dark' });
    await timeline().scrollIntoViewIfNeeded();
    const { x, y } = (await timeline().boundingBox())!;
    const session = await page.context().newCDPSession(page);
    const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', ...across: number[]) =>
      session.send('Input.dispatchTouchEvent', {
        type,
        touchPoints: across.map((at, id) => ({ x: x + at, y: y + 200, id })),
      });
    await touch('touchStart', 180, 220);
    for (let apart = 20; apart <= 100; apart += 10) await touch('touchMove', 200 - apart, 200 + apart);
    await touch('touchEnd');
    await addressWith(/#from=[\d.]+&to=[\d.]+$/);
    await isAccessible();
  });

  test('one frame draws no more than the canvas can show, whatever the number of operations', async () => {
    await open(await writeReport(await writeSampleRun(store, { operations: 50_000, seed: 3, workers: 30 })));
    // Work is counted, not timed: rectangles drawn in one frame are bounded by the canvas, not by the history.
    await page.evaluate(countRectangles);
    const before = await picture();
    await timeline().press('+');
    expect(await picture()).not.toBe(before);
    const rectangles = await page.evaluate<number>('rectangles');
    expect(rectangles).toBeGreaterThan(100);
    expect(rectangles).toBeLessThan(20_000);
  });

  test('the message diagram opens at the violation, and shows the text of messages as text', async () => {
    const findings = [{ checker: 'test', verdict: 'violation' as const, why: 'wrong', operations: [0] }];
    const verdict = sampleVerdict({ verdict: 'violation', findings, figures: { availability: 0.9999 } });
    const run = await writeSampleRun(store, { operations: 20, seed: 3, verdict });
    const { invokedNs: time, node = '' } = rowOf((await readRunFiles(run)).operations, 0);
    const markup = '<img src=x onerror=alert(1)>';
    const sent: Sent[] = [
      [time / 1e6, 'c0', node, { type: markup, msg_id: 1 }],
      [time / 1e6, node, 'c0', { type: 'done', in_reply_to: 1 }],
      ...Array.from({ length: 60 }, (_, i): Sent => [9000 + i, 'n1', 'n2', { type: 'ping' }, i ? 'delivered' : 'cut']),
    ];
    await writeFile(join(run, files.messages), journalOf(sent));
    await open(await writeReport(run));
    expect(await textIn(page.getByRole('region', { name: 'Availability and traffic' }))).toContain('99.9 %');

    const section = page.locator('#messages');
    const canvas = section.locator('canvas');
    const selected = section.locator('aside');
    const click = (name: string) => section.getByRole('button', { name }).click();
    const hasRows = (rows: number) => eventually(() => section.locator('tbody tr').count()).toBe(rows);
    await section.getByText('Visible messages as a table').click();
    await hasRows(2);
    await canvas.press('n');
    await eventually(() => textIn(selected)).toContain(`${markup} from c0 to ${node}`);
    await click('go to its reply');
    await eventually(() => textIn(selected)).toContain(`done from ${node} to c0`);
    await click('all messages');
    await hasRows(62);
    await canvas.press('+');
    await hasRows(33);
    await section.getByRole('combobox', { name: 'fate' }).selectOption('dropped');
    await hasRows(1);
    await click('messages of the violation');
    await hasRows(2);
    await canvas.click({ position: { x: 160, y: 43 } });
    await eventually(() => textIn(selected)).toContain(markup);
    await page.evaluate(await readFile(axe, 'utf8'));
    expect((await page.evaluate<{ violations: unknown[] }>(`axe.run('#messages')`)).violations).toEqual([]);
  });
});
