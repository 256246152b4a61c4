import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { openInStore } from '../../../../harness/cli/serve/store-file.ts';
import { packFiles } from '../../../../harness/extensions/fleets/evidence-files.ts';
import { unpackReport } from '../../../../harness/report/data/report.ts';
import { issueMarkdown } from '../../../../harness/report/issue/issue.ts';
import { writeReproduction } from '../../../../harness/store/reproduction.ts';
import { bundledMain, faultline, launcher, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { noBrowser, openReport, startBrowser } from '../browser.ts';

const store = temporaryStore();
let run: string;
let issue: string;

const exported = async (): Promise<string> => (await faultline('export', run, '--format', 'issue')).stdout;

beforeAll(async () => {
  vi.stubEnv('LEAKY_SECRET', "planted'in the environment");
  const system = ['--system', join(import.meta.dirname, 'leaky.yaml'), '--workload', 'register', '--nemesis', 'none'];
  const load = ['--rate', '30', '--time-limit', '1s', '--seed', '1', '--store', store.path];
  const { verdict, why, dir } = await summaryOfRun(...system, ...load);
  expect(verdict, why).toBe('violation');
  run = dir;
  issue = await exported();
}, 120_000);
afterAll(() => {
  vi.unstubAllEnvs();
  store.remove();
});

test('the text has the version, the start, the requests, the logs and the data, and no secret', () => {
  expect(issue).toContain('n1: leaky version 1.2.3');
  expect(issue).toMatch(/leaky\.mjs: digest \w{16}/);
  expect(issue).toContain(String.raw`'GREETING=it'\''s me'`);
  expect(issue).toMatch(/node leaky\.mjs \S+leaky\.json '--with=\*\*\*'/);
  expect(issue).toMatch(/"with": ?"\*\*\*"/);
  expect(issue).toMatch(/curl -X POST http:\S+\/tables \\\n/);
  expect(issue).toMatch(/<-- the violation\ncurl http:\/\/127\.0\.0\.1:\d+\/kv\/\w+ \\\n/);
  expect(issue).toContain("-H 'authorization: Bearer ***'");
  expect(issue).toContain('# n1 responded: HTTP 200 {"value":-1,"echo":');
  expect(issue).toMatch(/GET \/kv\/\w+ .*\*\*\*/);
  expect(issue).toMatch(/Kept on the machine that ran the test.*: n1 \(\d+ kB\)/);
  expect(issue).toContain('How often it reproduces has not been measured.');
  expect(issue).not.toContain('planted');
});

test("the report's button has the same text", () => {
  const data = /id="data">([^<]*)/.exec(readFileSync(join(run, 'report.html'), 'utf8'))![1]!;
  const report = unpackReport(new Uint8Array(inflateRawSync(Buffer.from(data, 'base64'))));
  expect(issueMarkdown(report, report.verdict!.diagnosis!)).toBe(issue);
  expect(JSON.stringify(report)).not.toContain('planted');
});

test('only the data in the archive has secrets, and it comes with a warning', () => {
  const command = [bundledMain ?? launcher, 'export', run, '--format', 'issue', '--with-data'];
  const { stdout, stderr } = spawnSync(process.execPath, command);
  expect(String(stderr)).toContain('the data directories in this archive are not redacted');
  execFileSync('tar', ['-xzf', '-', '-C', store.path], { input: stdout });
  const unpacked = join(store.path, basename(run));
  const read = (name: string): string => readFileSync(join(unpacked, name), 'utf8');
  const names = ['system/leaky.yaml', ...readdirSync(unpacked).filter((name) => !['.data', 'system'].includes(name))];
  expect(names).toEqual(expect.arrayContaining(['issue.md', 'schedule.json', 'requests.json', 'n1.log']));
  expect(names.filter((name) => read(name).includes('planted'))).toEqual([]);
  expect(readdirSync(join(unpacked, '.data'), { recursive: true })).toEqual(['n1', 'n1/journal']);
  expect(read('.data/n1/journal')).toContain('planted');
  expect(read('issue.md')).toContain(`npx faultline replay ${basename(run)} --times 10`);
});

test('an archive can be replayed without the original system file, once the program is beside its copy', async () => {
  const unpacked = join(store.path, basename(run));
  expect(issue).toMatch(/the programs: .*leaky\.mjs/);
  expect(issue).toContain('the environment variables LEAKY\\_SECRET');
  const schedule = JSON.parse(readFileSync(join(unpacked, 'schedule.json'), 'utf8'));
  schedule.request.system = 'elsewhere/leaky.yaml';
  writeFileSync(join(unpacked, 'schedule.json'), JSON.stringify(schedule));
  copyFileSync(join(import.meta.dirname, 'leaky.mjs'), join(unpacked, 'system/leaky.mjs'));
  const { stdout, stderr } = await faultline('replay', unpacked, '--store', join(store.path, 'replays'));
  expect(stdout, stderr).toContain('a violation in 1 of 1 try');
});

test.skipIf(noBrowser)('the report leads from the story to the response and the log, without secrets', async () => {
  await using browser = await startBrowser();
  const { page, complaints } = await openReport(browser, join(run, 'report.html'));
  await page.click('.story .culprit a');
  await page.getByRole('button', { name: 'log of n1' }).click();
  expect(await page.textContent('.details')).toContain('One of the reads of unwritten values');
  expect(await page.textContent('.exchanges')).toMatch(
    /GET http:.*Bearer \*\*\*.*HTTP 200 from n1.*content-length.*"value":-1/s,
  );
  // A busy machine reads the line late, and together with earlier ones. It is never dated before its request.
  await page.locator('.logs .next, .logs .next ~ li').filter({ hasText: 'GET /kv/' }).first().waitFor();
  await page.getByLabel('Filter the logs').fill('leaky version -GET');
  await expect
    .poll(() => page.locator('.logs li').allTextContents())
    .toEqual([expect.stringContaining('n1:1leaky version')]);
  const data = /id="inspection">([^<]*)/.exec(readFileSync(join(run, 'report.html'), 'utf8'))![1]!;
  expect(inflateRawSync(Buffer.from(data, 'base64')).toString()).not.toContain('planted');
  expect(complaints).toEqual([]);
});

test('neither the server nor a worker passes the data on', async () => {
  expect(existsSync(join(run, '.data/n1/journal'))).toBe(true);
  expect(await openInStore(store.path, 'latest/.data/n1/journal')).toBeUndefined();
  const packed = await packFiles(run, false, { compressed: 1e7, plain: 1e7 });
  expect(packed.files.map(({ name }) => name).filter((name) => /data|journal/.test(name))).toEqual([]);
});

test('a measured rate is stated, and so is what a run of an older version lacks', async () => {
  await writeReproduction(run, { version: 2, failed: 7, replays: 10, environment: 'local', definitions: '' });
  rmSync(join(run, 'violation.json'));
  const text = await exported();
  expect(text).toContain('It reproduced in 7 of 10 replays.');
  expect(text).toContain('version: unknown');
  expect(text).toContain('The start commands and the configuration were not recorded.');
  expect(text).toMatch(/# operation: read, node n1, key \w+\n# outcome: ok, value -1/);
  expect(text).toContain('The logs are left out');
});
