/** Follows the tutorial in an empty directory that has only the package's tarball. */

import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { pack, userPath } from '../harness/package/tarball.ts';
import { temporaryStore } from '../support/command-line.ts';
import { nightlyFor } from '../support/nightly.ts';
import { blocksOf, pages, promisedExitCode } from './commands.ts';

const project = temporaryStore();
beforeAll(() => pack(project.path), 600_000);
afterAll(project.remove);

const chapters = [...pages].filter(([path]) => path.startsWith('docs/tutorial/'));
const read = (name: string) => readFileSync(join(project.path, name), 'utf8');
const executed: string[] = [];
const hasPostgres =
  globSync(['/usr/lib/postgresql/*/bin', ...userPath.split(delimiter)].map((bin) => join(bin, 'initdb'))).length > 0;

/** A cheaper form of a command that prints what the page shows of it. If an option is given twice, the last one counts. */
function shortened(line: string, isOutputShown: boolean): string {
  if (isOutputShown) return line;
  const command = line.replace(/\s+#.*/, '');
  if (/ campaign .*# violation/.test(line)) return `${command} --seed 1 --nemesis kill --rate 20 --time-limit 4s`;
  if (/ campaign .*# pass/.test(line)) return `${command} --seed 1 --no-kept --shard 1/1000`;
  return / run --system tickets\S+ .*# pass/.test(line) ? `${command} --rate 50` : line;
}

async function run(line: string, isOutputShown: boolean): Promise<string> {
  const env = {
    PATH: [dirname(process.execPath), userPath].join(delimiter),
    GITHUB_ACTIONS: undefined,
    GITHUB_STEP_SUMMARY: undefined,
    npm_config_audit: 'false',
    npm_config_prefer_offline: 'true',
  };
  const command = shortened(line, isOutputShown);
  const result = await execa('sh', ['-c', command], {
    cwd: project.path,
    env,
    all: true,
    reject: false,
    stripFinalNewline: false,
  });
  expect(result.exitCode, `${line}\n${result.all}`).toBe(promisedExitCode(line));
  executed.push(line.replace(/\s+#.*/, ''));
  return result.all;
}

function applyDiff(name: string, diff: string): void {
  let text = read(name);
  for (const hunk of diff.split('@@\n')) {
    const side = (without: string) =>
      hunk
        .split('\n')
        .filter((line) => /^[ +-]/.test(line) && !line.startsWith(without))
        .map((line) => `${line.slice(1)}\n`)
        .join('');
    expect(text).toContain(side('+'));
    text = text.replace(side('+'), () => side('-'));
  }
  writeFileSync(join(project.path, name), text);
}

/** A block without a file name is an excerpt, which must occur in an example file that its page links to. */
function expectExcerpt(excerpt: string, page: string): void {
  const unindented = (text: string) => text.replaceAll(/^ +/gm, '').trim();
  const linked = [...page.matchAll(/\]\(\.\.\/\.\.\/(examples\/[^)#]+)\)/g)];
  const sources = linked.map(([, path]) => read(join('node_modules/faultline', path!)));
  expect(unindented(sources.join('\n'))).toContain(unindented(excerpt));
}

nightlyFor('docs/tutorial/find-a-race.md', 'docs/tutorial/apps-and-databases.md').for(chapters)(
  '%s',
  { timeout: 900_000 },
  async ([, page], context) => {
    if (page.includes('examples/tickets') && !hasPostgres && process.env.CI === undefined) {
      const why = 'PostgreSQL is not installed (Debian package postgresql)';
      console.warn(`skipped: ${why}`);
      context.skip(why);
    }
    const before = executed.length;
    let output = '';
    const blocks = blocksOf(page);
    for (const [at, { language, text }] of blocks.entries()) {
      const isOutputShown = blocks[at + 1]?.language === 'text';
      const name = /^(?:\/\/|#) (\S+)\n/.exec(text)?.[1];
      if (language === 'console') for (const line of text.trim().split('\n')) output = await run(line, isOutputShown);
      else if (language === 'text') expect(output).toContain(text);
      else if (language === 'diff') applyDiff(name!, text);
      else if (name === undefined) expectExcerpt(text, page);
      else {
        mkdirSync(dirname(join(project.path, name)), { recursive: true });
        writeFileSync(join(project.path, name), text);
      }
    }
    expect(executed.length).toBeGreaterThan(before);
  },
);

test('the workflow runs the test that passed, which wrote JUnit XML', () => {
  expect(executed).toContain(parse(read('.github/workflows/faultline.yaml')).jobs.faultline.steps[4].run);
  expect(read('junit.xml').match(/<testcase /g)).toHaveLength(1);
});
