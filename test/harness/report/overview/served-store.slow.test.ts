import { execFileSync, spawnSync } from 'node:child_process';
import { chmod, cp, mkdir, mkdtemp, readdir, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { mergeStores } from '../../../../harness/campaign/merge/merge.ts';
import {
  type CampaignRecord,
  campaignDirectory,
  writeCampaignRecord,
} from '../../../../harness/campaign/record/record.ts';
import { finishCampaign } from '../../../../harness/campaign/summary/finish.ts';
import { serve } from '../../../../harness/cli/serve/server.ts';
import type { RunDot } from '../../../../harness/report/overview/overview.ts';
import { publish } from '../../../../harness/run/stored-run.ts';
import { files } from '../../../../harness/store/names.ts';
import { prunePass } from '../../../../harness/store/prune-pass.ts';
import { noBrowser, openReport, startBrowser } from '../browser.ts';
import { openServed } from './browser.ts';
import { campaignOf, storedDot } from './store-of-runs.ts';

/** Pages poll the server periodically, and the host may be busy. */
const pollOptions = { timeout: 20_000 };
const hasZip = ['zip', 'unzip'].every((program) => spawnSync(program, ['-v']).status === 0);
const { id: campaign } = campaignOf([]);

describe.skipIf(noBrowser !== undefined)(`the pages of a store ${noBrowser ?? ''}`, () => {
  let folder: string;
  let browser: Browser;
  let page: Page;
  let complaints: string[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'faultline-served-'));
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    await rm(folder, { recursive: true, force: true });
  });
  afterEach(async () => {
    await page?.close();
    expect(complaints).toEqual([]);
  });

  const newStore = (): Promise<string> => mkdtemp(join(folder, 'store-'));
  const textOf = async (selector: string): Promise<string> =>
    (await page.locator(selector).first().innerText()).replaceAll(/\s+/g, ' ').trim();
  const expectText = (selector: string, text: string) =>
    expect.poll(() => textOf(selector), pollOptions).toContain(text);
  const follow = (name: string | RegExp) => page.getByRole('link', { name }).first().click();

  async function open(store: string, view = ''): Promise<string> {
    const server = await serve({ store, port: 0, name: store });
    onTestFinished(() => server.close());
    ({ page, complaints } = await openServed(browser, `${server.url}#/${view}`));
    return server.url;
  }

  async function saveCampaign(store: string, record: CampaignRecord): Promise<string> {
    await writeCampaignRecord(store, record);
    return (await finishCampaign(store, record)).page!;
  }

  /** A campaign of two passes, one of them pruned, with a trial that it does not count; and a later violation. */
  async function usedStore(): Promise<{ store: string; violation: RunDot }> {
    const store = await newStore();
    const noted = await storedDot(store, { seed: 1, campaign });
    const pruned = await storedDot(store, { seed: 2, campaign });
    const trial = await storedDot(store, { seed: 3, campaign });
    const violation = await storedDot(store, { seed: 4, workload: 'set' }, 'lost write');
    await writeFile(join(store, violation.id, files.schedule), '{}');
    for (const { id } of [noted, pruned, trial, violation]) await publish(store, join(store, id));
    await prunePass(join(store, pruned.id));
    const record = campaignOf([noted, { ...pruned, missing: true }]);
    record.runs[0]!.notes = ['weak evidence: few reads'];
    await saveCampaign(store, record);
    return { store, violation };
  }

  /** As a CI artifact: the links are followed, and the path, the times and the modes change. */
  async function throughZip(store: string): Promise<string> {
    const copy = await newStore();
    execFileSync('zip', ['-qr', `${copy}.zip`, '.'], { cwd: store });
    execFileSync('unzip', ['-q', `${copy}.zip`, '-d', copy]);
    const inOtherTimeZone = new Date(Date.now() + 3_600_000);
    for (const name of await readdir(copy, { recursive: true })) {
      await chmod(join(copy, name), (await stat(join(copy, name))).isFile() ? 0o444 : 0o755);
      await utimes(join(copy, name), inOtherTimeZone, inOtherTimeZone);
    }
    await rm(store, { recursive: true });
    return copy;
  }

  test.for(['in place', 'from a zip file'])('show each run once, in its campaign only: %s', async (how, { skip }) => {
    skip(how !== 'in place' && !hasZip, 'zip or unzip is missing');
    const { store: original, violation } = await usedStore();
    const store = how === 'in place' ? original : await throughZip(original);
    await open(store);
    await expectText('h1', 'All 2 runs passed');
    await expectText('.other-runs', '2 runs that no campaign counts, of which 1 failed');

    await follow(/^register with .*, seed 1$/);
    await expectText('.banner', 'seed 1');
    await follow('Campaign of 2026-12-22 15:26 UTC');
    await expectText('.notes', 'weak evidence: few reads');

    const replay = `faultline replay ${relative('', join(store, violation.id))} --shrink`;
    await follow('Failures');
    await expectText('.failures', replay);
    await follow('lost write at n3');
    await expectText('[aria-labelledby=next]', replay);

    await follow('All runs');
    await expectText('[role=status]', '4 runs');
    await page.locator('tr:has-text("seed 2") .prose a').click();
    await expectText('.banner', 'its history was pruned');
    expect(await textOf('.banner')).toMatch(/ of 20 operations succeeded/);
    expect(await textOf('main')).not.toContain('ENOENT');
  });

  test.each(['RUN', 'latest', 'GROUP/latest'])('link from the file %s/report.html to the campaign', async (path) => {
    const store = await newStore();
    const run = await storedDot(store, { campaign });
    await publish(store, join(store, run.id));
    await saveCampaign(store, campaignOf([run]));
    const directory = path.replace('RUN', run.id).replace('GROUP', run.id.split('/')[0]!);
    ({ page, complaints } = await openReport(browser, join(store, directory, files.report)));
    await follow(/^Campaign of/);
    await expectText('h1', 'The run passed');
  });

  test("link from a shard's run to the merged campaign", async () => {
    const shard = await newStore();
    const merged = await newStore();
    const id = `${campaign}-shard1`;
    const run = await storedDot(shard, { campaign: id });
    await publish(shard, join(shard, run.id));
    await saveCampaign(shard, campaignOf([run], { id }));
    await finishCampaign(merged, (await mergeStores([shard], merged)).campaigns[0]!);
    ({ page, complaints } = await openReport(browser, join(merged, run.id, files.report)));
    await follow(/^Campaign of/);
    await expectText('h1', 'The run passed');
  });

  test("follow the selected campaign, with its record's verdicts, until it is deleted", async () => {
    const store = await newStore();
    const accepted = await storedDot(store, { seed: 1, campaign }, 'lost write');
    await saveCampaign(store, campaignOf([{ ...accepted, verdict: 'pass', kind: '', accepted: ['known'] }]));
    // As the record of races, this one does not name its campaign.
    const failed = await storedDot(store, { seed: 2 }, 'stale read');
    await saveCampaign(store, campaignOf([failed], { id: '20261223T000000.000Z' }));
    await open(store);
    await expect.poll(() => page.title(), pollOptions).toBe('1 of 1 run failed · faultline');
    await page.getByRole('combobox').selectOption(campaign);
    await expect.poll(() => page.title(), pollOptions).toBe('The run passed · faultline');
    await rm(campaignDirectory(store, campaign), { recursive: true });
    await expectText('h1', 'No such campaign');
    await follow('Show the latest results');
    await expectText('h1', '1 of 1 run failed');
    expect(await page.getByRole('combobox').count()).toBe(0);
  });

  test('keep the place in a long list after Back and reload', async () => {
    const store = await newStore();
    const { id } = await storedDot(store, { seed: 1 });
    for (let n = 2; n <= 130; n++) await cp(join(store, id), join(store, `${id}-${n}`), { recursive: true });
    await open(store, 'runs');
    await page.getByRole('button', { name: 'Show 30 more' }).click();
    const link = page.locator('td.prose a').nth(115);
    await link.scrollIntoViewIfNeeded();
    const scrollY = () => page.evaluate<number>('scrollY');
    const place = await scrollY();
    expect(place).toBeGreaterThan(0);
    await link.click();
    await page.waitForSelector('.banner');
    await page.goBack();
    await page.waitForSelector('table.runs');
    await expect.poll(scrollY, pollOptions).toBe(place);
    await page.reload();
    await expect.poll(scrollY, pollOptions).toBe(place);
  });

  test('say that a store is empty, and that a compared run does not exist', async () => {
    const store = await newStore();
    await mkdir(join(store, 'campaigns'));
    const url = await open(store);
    await expectText('h1', 'No runs yet');
    for (const view of ['Matrix', 'Failures']) {
      await follow(view);
      await expectText('[aria-current]', view);
      await expectText('main', 'This store has no runs yet.');
    }
    const { id } = await storedDot(store, { seed: 1 });
    await page.goto(`${url}#/compare?${new URLSearchParams({ a: id, b: 'no/run' })}`);
    await expectText('[role=alert]', 'This store has no run no/run.');
    expect(await page.locator('table').count()).toBe(0);
    expect(complaints.splice(0)).toEqual([expect.stringContaining('404')]);
  });
});
