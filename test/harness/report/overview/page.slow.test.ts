import { existsSync } from 'node:fs';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type CampaignRecord, writeCampaignRecord } from '../../../../harness/campaign/record/record.ts';
import { writeCampaignPage } from '../../../../harness/campaign/summary/campaign-page.ts';
import { type RunningServer, serve } from '../../../../harness/cli/serve/server.ts';
import { writeSoakRecord } from '../../../../harness/extensions/simulation/soak/record.ts';
import { writeVerdictRecord } from '../../../../harness/store/layout.ts';
import { files } from '../../../../harness/store/names.ts';
import { markRunning } from '../../../../harness/store/running.ts';
import { storedSoak } from '../../extensions/simulation/soak/stored-record.ts';
import { sampleVerdict } from '../../store/sample-run.ts';
import { noBrowser, openReport, startBrowser } from '../browser.ts';
import { writeSampleRun } from '../sample-store.ts';
import { openServed, seriousAccessibilityIssues } from './browser.ts';
import { campaignOf, storedDot } from './store-of-runs.ts';

/** Pages poll the server periodically, and the host may be busy. */
const pollOptions = { timeout: 20_000 };

describe.skipIf(noBrowser !== undefined)(`the overview page ${noBrowser ?? ''}`, () => {
  let store: string;
  let browser: Browser;
  let page: Page;
  let complaints: string[] = [];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'faultline-overview-'));
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    await rm(store, { recursive: true, force: true });
  });
  afterEach(async () => {
    await page?.close();
    expect(complaints).toEqual([]);
  });

  /** The visible text, with whitespace normalized. */
  const textOf = async (selector: string): Promise<string> =>
    (await page.locator(selector).first().innerText()).replaceAll(/\s+/g, ' ').trim();

  describe('the page of a campaign', () => {
    async function pageOf(campaign: CampaignRecord): Promise<string> {
      await writeCampaignRecord(store, campaign);
      return (await writeCampaignPage(store, campaign)).path;
    }

    test('shows the failures, with the smallest example, in cells and in groups', async () => {
      const runs = [
        await storedDot(store, { seed: 1, nemesis: 'kill' }, 'lost write'),
        await storedDot(
          store,
          { seed: 2, nemesis: 'kill', operations: { load: { read: { ok: 1, failed: 0, unknown: 0 } } } },
          'lost write',
        ),
        await storedDot(store, { seed: 3, nemesis: 'kill' }),
        await storedDot(store, { seed: 4, nemesis: 'none' }),
      ];
      const path = await pageOf(campaignOf(runs));
      ({ page, complaints } = await openReport(browser, path));
      expect(await textOf('h1')).toBe('2 of 4 runs failed');
      expect(await page.locator('h2').allInnerTexts()).toEqual(['Findings', 'Promises', 'Workloads and faults']);
      expect(await textOf('table.coverage thead')).toBe('Workload no faults partition clock kill pause');
      expect(await textOf('table.coverage tbody tr')).toBe('register passed not tested not tested failed not tested');
      expect(await page.locator('.coverage .failed a.run-dot').count()).toBe(3);
      await page.getByText('The runs by their requested faults').click();
      expect(await textOf('table.cells tbody tr')).toBe('register 1 passed 2 of 3 failed');
      expect(await page.locator('.failures > li').count()).toBe(1);
      expect(await textOf('.failures > li')).toMatch(/^lost write 2 runs .* seed 2 · 1 operation.* --seed 2/);
      for (const dot of await page.locator('.cells a.run-dot').all())
        expect(existsSync(resolve(path, '..', decodeURIComponent((await dot.getAttribute('href'))!), '..'))).toBe(true);
      await page.getByRole('link', { name: '2 of 3 failed' }).click();
      expect(await page.locator('table.runs tbody tr').count()).toBe(3);
    });

    test('shows names that look like markup as text, and fits a mobile viewport', async () => {
      const evil = '</script><img src=x onerror="alert(1)">';
      const runs = [await storedDot(store, { seed: 5, workload: evil }, evil)];
      const path = await pageOf(campaignOf(runs, { command: [evil] }));
      ({ page, complaints } = await openReport(browser, path, { viewport: { width: 320, height: 700 } }));
      expect(await textOf('.failures h3')).toContain(evil);
      expect(await page.locator('img').count()).toBe(0);
      await expect.poll(() => page.evaluate('document.documentElement.scrollWidth')).toBe(320);
      expect(await seriousAccessibilityIssues(page)).toEqual([]);
    });
  });

  describe('faultline serve', () => {
    let served: string;
    let serving: RunningServer;
    beforeAll(async () => {
      served = join(store, 'served');
      await storedDot(served, { seed: 1, workload: 'set', startedAt: '2026-12-01T00:00:00.000Z' }, 'lost write');
      await storedDot(
        served,
        { seed: 2, workload: 'set', rate: 700, startedAt: '2026-12-02T00:00:00.000Z' },
        'lost write',
      );
      await storedDot(served, { seed: 3, workload: 'lock', startedAt: '2026-12-03T00:00:00.000Z' });
      serving = await serve({ store: served, port: 0, name: 'one' });
    });
    afterAll(() => serving?.close());

    const open = async (view: string): Promise<void> => {
      ({ page, complaints } = await openServed(browser, `${serving.url}#/${view}`));
    };
    const rows = () => page.locator('table.runs tbody tr').count();

    test('the filters of the run list are kept in the URL', async () => {
      await open('runs?workload=set');
      expect(await rows()).toBe(2);
      await page.getByLabel('Workload').selectOption('lock');
      await expect.poll(rows, pollOptions).toBe(1);
      expect(page.url()).toContain('#/runs?workload=lock');
      await page.goBack();
      await expect.poll(rows, pollOptions).toBe(2);
      await page.getByRole('searchbox').fill('2026-12-01');
      await expect.poll(rows, pollOptions).toBe(1);
    });

    test('comparing two runs highlights the differences', async () => {
      await open('runs?workload=set');
      await page.getByRole('link', { name: /^Compare .*seed 1$/ }).click();
      await page.getByRole('link', { name: /^Compare with .*seed 2$/ }).click();
      await page.waitForSelector('tr.differs');
      const differing = (await page.locator('tr.differs').allInnerTexts()).map((row) => row.split('\t'));
      expect(differing).toContainEqual(['requested operations per second', '500', '700']);
      expect(differing.map(([what]) => what)).not.toContain('workload');
    });

    test('lists the failures of all campaigns, with when they were first and last seen', async () => {
      await open('failures');
      expect(await textOf('.failures > li')).toMatch(/^lost write .*First seen 2026-12-01 .*last seen 2026-12-02/);
    });

    test('shows the progress of a live run, and then its verdict', async () => {
      const directory = await writeSampleRun(served, { operations: 5, seed: 77, verdict: null });
      using _ = markRunning(directory);
      await open('');
      expect(await textOf('.live li')).toMatch(/seed 77 .* 5 operations: .* no fault is active/);
      await page.locator('.live a').click();
      await page.waitForSelector('.banner');
      expect(await textOf('.banner')).toMatch(/^running .* The run is in progress/);
      await page.getByRole('link', { name: 'All runs' }).click();
      expect(await textOf('table.runs tbody tr:has-text("seed 77")')).toMatch(/^running/);
      await page.getByRole('link', { name: 'Matrix' }).click();
      expect(await textOf('table.cells tr:has-text("register")')).toBe('register 1 running');
      await page.getByRole('link', { name: 'Campaign' }).click();
      const events = [
        { index: 900, time: 9e9, process: 0, type: 'invoke', f: 'read', phase: 'load' },
        { index: 901, time: 9.1e9, process: 0, type: 'ok', f: 'read', phase: 'load' },
        {
          index: 902,
          time: 9.2e9,
          process: 'nemesis',
          type: 'info',
          f: 'kill-start',
          value: { target: { nodes: ['n2'] } },
          phase: 'load',
        },
        {
          index: 903,
          time: 9.3e9,
          process: 'nemesis',
          type: 'info',
          f: 'kill-start',
          value: { target: { nodes: ['n2'] }, evidence: { proven: true } },
          phase: 'load',
        },
      ];
      await appendFile(join(directory, files.history), events.map((event) => `${JSON.stringify(event)}\n`).join(''));
      await expect
        .poll(() => textOf('.live li'), pollOptions)
        .toMatch(/9\.300 s, running the workload 6 operations: .* n2: killed since 9\.\d00 s/);
      await writeVerdictRecord(directory, sampleVerdict());
      await expect.poll(() => page.locator('.live').count(), pollOptions).toBe(0);
      await page.getByRole('link', { name: 'Runs', exact: true }).click();
      expect(await textOf('table.runs tbody tr:has-text("seed 77")')).toMatch(/^pass/);
    });

    test('opens reports, even for a run without a report file', async () => {
      await open('runs');
      await page.getByRole('link', { name: /^raft-kv · lock/ }).click();
      await page.waitForSelector('h1:has-text("No violation found")');
      expect(await page.evaluate('self.origin')).toBe('null');
    });

    test('shows a soak live, with its names as text, and marks it when its record is not updated', async () => {
      const soak = storedSoak();
      const markup = '<img src=x onerror=alert(1)>';
      const [group] = soak.groups;
      group!.example.shrunk!.run = (await storedDot(served, { seed: 151 }, 'lost write')).id;
      group!.kind = markup;
      soak.workers[0]!.name = markup;
      await writeSoakRecord(served, soak);
      await open('soaks');
      expect(await textOf('[role=alert]')).toMatch(/^Not updated since 2026-01-26 18:11/);
      const updatedAt = new Date(Date.now() + 3_600_000).toISOString();
      await writeSoakRecord(served, { ...soak, updatedAt, totals: { ...soak.totals, seeds: 120_500 } });
      await expect.poll(() => textOf('h1'), pollOptions).toBe('14 of 120,500 seeds failed so far');
      expect(await page.locator('[role=alert], img').count()).toBe(0);
      expect(await textOf('.figures')).toMatch(/running Time left 7 h 0 min Seeds 120,500 Seeds per minute 2,100/);
      expect(await textOf('.workers tbody')).toMatch(/^<img .* 8 3 70,000 worker-3:9 Refuses this work: it has/);
      expect(await textOf('[aria-labelledby=machines]')).toMatch(/^3 machine failures .* seed 5012 on worker-2:31/);
      expect(await textOf('.failures > li')).toMatch(/^<img .* 14 seeds .* 2 faults, 1 operation .* faultline replay/);
      await page.getByRole('link', { name: '1 acknowledged write was lost' }).click();
      await page.waitForURL('**/*-151/report.html');
      await page.waitForSelector('h1');
    });

    test('each view is accessible to screen readers and keyboards', async () => {
      await writeSoakRecord(served, storedSoak());
      await open('');
      for (const view of ['Campaign', 'Soaks', 'Matrix', 'Failures', 'Runs']) {
        await page.getByRole('navigation').getByRole('link', { name: view }).press('Enter');
        expect(await seriousAccessibilityIssues(page)).toEqual([]);
      }
    });
  });
});
