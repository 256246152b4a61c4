/**
 * Generates the pictures in docs/images from real commands. Needs Chromium, PostgreSQL, etcd, Python and a C compiler.
 *
 *     npx node test/docs/pictures.ts [simulated] [race] [crash] [etcd]
 *
 * Pixels depend on fonts, so the script also records the text in each picture. A test compares that with today's pages.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { serve } from '../../harness/cli/serve/server.ts';
import { openReport, startBrowser } from '../harness/report/browser.ts';
import { start, temporaryStore } from '../support/command-line.ts';
import { blocksOf, pages, root } from './commands.ts';

export const recordedTextPath = join(import.meta.dirname, 'pictures.json');

const run = '--system raft-kv --workload set --nemesis kill --bug ack-before-fsync --environment simulated --seed 1';

const campaign = `
systems: raft-kv
workloads: [register, lock]
nemeses: [partition]
bugs: stale-follower-read
environment: simulated
nodes: 3
rate: 20
time-limit: 10s
`;

const width = 1000;

export interface Picture {
  readonly name: string;
  readonly png: Buffer;
  readonly text: string;
}

interface Session {
  readonly store: string;
  /** Runs a command in the repository's root, so that pages show relative paths. Returns its output. */
  faultline(...args: string[]): Promise<string>;
  open(path: string): Promise<Page>;
}

async function simulated(session: Session): Promise<Picture[]> {
  const { store, faultline, open } = session;
  const file = join(store, 'campaign.yaml');
  writeFileSync(file, campaign);
  await faultline('campaign', file, '--seed', '1');
  const overview = await open(globSync(join(store, 'campaigns/2*/report.html'))[0]!);

  return [
    ...(await ofRun(session, run, ['report', 'timeline'])),
    await capture('campaign', overview, '[aria-labelledby=promises]', '[aria-labelledby=cells]'),
    await served(store, overview),
    ...(await ofRun(session, tutorialRun(store), ['carts', 'carts-timeline'])),
  ];
}

async function ofRun(
  { faultline, open }: Session,
  args: string,
  [top, timeline]: [string, string],
): Promise<Picture[]> {
  const report = await open(JSON.parse(await faultline('run', ...args.split(' '), '--json')).report);
  await report.getByRole('button', { name: 'show the violation' }).click();
  return [
    await capture(top, report, 'header', '[aria-labelledby=story] .story'),
    await capture(timeline, report, '#timeline', '#timeline .explorer'),
  ];
}

/** Writes the files of the tutorial's first chapter, and returns the arguments of a run on its server. */
function tutorialRun(directory: string): string {
  for (const { text } of blocksOf(pages.get('docs/tutorial/1-describe-your-server.md')!)) {
    const name = /^(?:\/\/|#) (\S+)\n/.exec(text)?.[1];
    if (name !== undefined) writeFileSync(join(directory, name), text);
  }
  const load = '--workload set --nemesis kill --rate 50 --time-limit 6s';
  return `--system ${join(directory, 'carts.yaml')} ${load} --environment simulated --seed 1`;
}

async function served(store: string, page: Page): Promise<Picture> {
  const server = await serve({ store, port: 0, name: 'pictures' });
  try {
    await page.goto(`${server.url}#/matrix`);
    await page.waitForSelector('table');
    await page.waitForSelector('.notice', { state: 'detached' });
    return await capture('serve', page, 'nav', 'nav ~ :last-child');
  } finally {
    await server.close();
  }
}

async function race({ store, faultline, open }: Session): Promise<Picture[]> {
  await faultline('race', '--system=examples/gift-cards/system.yaml', '--record=node examples/gift-cards/test.js');
  const page = await open(join(store, 'latest/report.html'));
  return [await captureFinding('race', page, '.race-violation')];
}

async function crash({ faultline, open }: Session): Promise<Picture[]> {
  const search = '--system examples/crash-points/store.yaml --option bug=non-atomic-first-start --nemesis kill';
  // A busy machine may never reach a point under load, such as a log rotation.
  const point = 'start: before the write to meta';
  const page = await open(JSON.parse(await faultline('crash', ...search.split(' '), '--at', point, '--json')).page);
  return [await captureFinding('crash', page, 'section:has(.crash-trace)')];
}

async function etcd({ faultline, open }: Session): Promise<Picture[]> {
  const faults = '--nemesis partition,kill,pause,clock --nodes 3 --rate 50 --seed 1 --time-limit 12s';
  const args = `run --system etcd --option reads=serializable --workload register ${faults} --json`;
  const page = await open(JSON.parse(await faultline(...args.split(' '))).report);
  await page.click('.story .culprit a');
  await page.getByRole('button', { name: /^log of/ }).click();
  await page.waitForSelector('.logs .next');
  return [await captureFinding('moment', page, '#timeline')];
}

const scenes = { simulated, race, crash, etcd };
export type Scene = keyof typeof scenes;

export async function takePictures(scene: Scene): Promise<Picture[]> {
  const store = temporaryStore();
  const browser = await startBrowser();
  const options = { viewport: { width, height: 900 }, locale: 'en-US', timezoneId: 'UTC' };
  try {
    return await scenes[scene]({
      store: store.path,
      async faultline(...args) {
        const { stdout, stderr } = await start([...args, '--store', store.path], { cwd: root }).ended;
        if (stdout === '') throw new Error(stderr);
        return stdout;
      },
      open: async (path) => (await openReport(browser, path, options)).page,
    });
  } finally {
    await browser.close();
    store.remove();
  }
}

/** On real processes, ids, counts and the last operations vary, so only the finding's title is recorded. */
async function captureFinding(name: string, page: Page, section: string): Promise<Picture> {
  const { png } = await capture(name, page, section, section);
  return { name, png, text: (await page.textContent(`${section} h2`))! };
}

/** Captures the page from the top of the first element to the bottom of the last. */
async function capture(name: string, page: Page, first: string, last: string): Promise<Picture> {
  const { top, bottom, text } = (await page.evaluate(`(() => {
    const [first, last] = ${JSON.stringify([first, last])}.map((selector) => document.querySelector(selector));
    const range = document.createRange();
    range.setStartBefore(first);
    range.setEndAfter(last);
    const [top, bottom] = [first.getBoundingClientRect().top, last.getBoundingClientRect().bottom];
    return { top: top + scrollY, bottom: bottom + scrollY, text: range.toString() };
  })()`)) as { top: number; bottom: number; text: string };
  const y = Math.max(0, top - 12);
  const png = await page.screenshot({ fullPage: true, clip: { x: 0, y, width, height: bottom + 12 - y } });
  return { name, png, text };
}

function save({ name, png, text }: Picture): void {
  writeFileSync(join(root, `docs/images/${name}.png`), png);
  const texts = { ...JSON.parse(readFileSync(recordedTextPath, 'utf8')), [name]: text };
  writeFileSync(recordedTextPath, `${JSON.stringify(texts, null, 2)}\n`);
}

if (process.argv[1] === import.meta.filename) {
  const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(scenes);
  for (const name of names) (await takePictures(name as Scene)).forEach(save);
}
