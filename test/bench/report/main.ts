/**
 * `npm run bench report`: writes the reports of runs with 100,000 and a million operations and opens them from disk in
 * Chromium. `node test/bench/report/main.ts PAGE.html…` opens existing pages, such as one written by another commit.
 */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { files } from '../../../harness/store/names.ts';
import { writeSampleRun } from '../../harness/report/sample-store.ts';
import { print } from '../print.ts';
import { measurePage } from './in-browser.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'harness', 'cli', 'faultline.js');

/** The wall time of a faultline command, in seconds. */
function timed(...args: readonly string[]): string {
  const began = performance.now();
  const { status, stderr } = spawnSync(process.execPath, [program, ...args], { encoding: 'utf8', maxBuffer: 2 ** 30 });
  if (status === null || status > 1) throw new Error(`faultline ${args[0]} failed: ${stderr}`);
  return `${((performance.now() - began) / 1000).toFixed(1)} s`;
}

async function figures(page: string): Promise<Record<string, string | number>> {
  const { firstScreenMs, allMs, allWorkMs, frameMedianMs, maxFrameMs } = await measurePage(page);
  return {
    MB: Number(((await stat(page)).size / 1e6).toFixed(1)),
    'first screen ms': Math.round(firstScreenMs),
    'all ms': Math.round(allMs),
    'of it processor ms': Math.round(allWorkMs),
    'frame of a zoom ms, median / longest': `${frameMedianMs.toFixed(1)} / ${maxFrameMs.toFixed(1)}`,
  };
}

/** Five logs with `bytes` in total, over the whole run. */
async function writeLogs(directory: string, bytes: number): Promise<void> {
  const { startedAt, phases } = JSON.parse(await readFile(join(directory, files.run), 'utf8'));
  const lines = bytes / 5 / 100;
  const stepMs = phases.at(-1).endNs / 1e6 / lines;
  const line = (_: unknown, at: number): string =>
    `${new Date(Date.parse(startedAt) + at * stepMs).toISOString()} INFO applied entry ${at} of ${randomUUID()}`.padEnd(
      99,
    );
  for (let node = 1; node <= 5; node++)
    await writeFile(join(directory, `n${node}.log`), Array.from({ length: lines }, line).join('\n'));
}

const cliArgs = process.argv.slice(2);
const pages = cliArgs.filter((word) => word !== 'small');
const rows: Record<string, string | number>[] = [];
for (const page of pages) rows.push({ page: basename(page), ...(await figures(page)) });
const sizes = pages.length > 0 ? [] : cliArgs.includes('small') ? [10_000] : [100_000, 1_000_000];
for (const operations of sizes) {
  const store = await mkdtemp(join(tmpdir(), 'faultline-bench-'));
  try {
    const run = await writeSampleRun(store, { operations, seed: 3, workers: 30, staleRead: true });
    await writeLogs(run, 100 * operations);
    const commands = { 'faultline check': timed('check', run), 'faultline report': timed('report', run) };
    rows.push({ operations, ...commands, ...(await figures(join(run, files.report))) });
  } finally {
    await rm(store, { recursive: true, force: true });
  }
}
print('the page of a run, in Chromium from disk', rows);
