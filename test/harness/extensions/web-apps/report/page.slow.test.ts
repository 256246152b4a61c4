import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeReport } from '../../../../../harness/report/write-report.ts';
import { files } from '../../../../../harness/store/names.ts';
import type { RaceRecord } from '../../../../../harness/store/race-record.ts';
import { temporaryStore } from '../../../../support/command-line.ts';
import { noBrowser, openReport, startBrowser, turnTo } from '../../../report/browser.ts';
import { recordedAudit } from './records.ts';

const store = temporaryStore();
afterAll(store.remove);

function reportOf(record: RaceRecord): Promise<string> {
  writeFileSync(join(store.path, files.races), JSON.stringify(record));
  return writeReport(store.path);
}

describe.skipIf(noBrowser !== undefined)(`the report of races ${noBrowser ?? ''}`, () => {
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await startBrowser();
    ({ page } = await openReport(browser, await reportOf(recordedAudit('gitea'))));
  }, 60_000);
  afterAll(() => browser.close());

  test.each(['gitea', 'gitea-unexplained'] as const)(
    'each finding of %s fits on a screen, and unfolds to all statements',
    async (name) => {
      const record = recordedAudit(name);
      await turnTo(page, await reportOf(record));
      const findings = record.results.flatMap((result) => result.findings);
      for (const [at, { lines }] of findings.entries()) {
        const card = page.locator('.race-violation').nth(at);
        expect((await card.boundingBox())!.height).toBeLessThan(900);
        await card.getByText('Full evidence').click();
        expect(await card.locator('.race-all tr:visible').count()).toBe(lines.length + 1);
      }
    },
  );

  test('opens on the worst finding; warnings follow, and the rest is folded', async () => {
    const record = recordedAudit('gitea');
    const worst = record.results[2]!.findings[0]!;
    worst.anomaly = 'crash';
    worst.explanation!.sentence = '<b>bold</b> `<i>`';
    await turnTo(page, await reportOf(record));
    const sentence = page.locator('.race-sentence').first();
    expect(await sentence.innerText()).toBe('<b>bold</b> <i>');
    expect((await sentence.boundingBox())!.y).toBeLessThan(450);
    const sections = await page.locator('section').allInnerTexts();
    expect(sections.map((text) => text.split(' ')[0]).join(' ')).toMatch(
      /^(violation ){3}(warning ){4}Routes Notes What$/,
    );
    expect(await page.locator('details[open]').count()).toBe(0);
    expect(await page.locator('header').innerText()).toContain('set RACE_AUTHORIZATION');
  });

  test('needs no horizontal scrolling on a phone, also when unfolded', async () => {
    await page.setViewportSize({ width: 375, height: 700 });
    await page.evaluate("for (const one of document.querySelectorAll('details')) one.open = true");
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(375);
  });
});
