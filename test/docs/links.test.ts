import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const pages = execFileSync('git', ['ls-files', '*.md'], { cwd: root, encoding: 'utf8' }).split('\n').filter(Boolean);

test('the library example of docs/guide/checking-histories.md prints what the page says', () => {
  const page = readFileSync(join(root, 'docs/guide/checking-histories.md'), 'utf8').split('## As a library')[1]!;
  const example = /```ts\n([\s\S]*?)```/.exec(page)![1]!;
  const printed = /```text\n([\s\S]*?)```/.exec(page)![1]!;
  // Beside package.json, as a reader would put it; Node strips types only outside node_modules.
  const folder = mkdtempSync(join(root, '.readme-example-'));
  try {
    writeFileSync(join(folder, 'example.ts'), example.replace('faultline/checkers', '../checkers/index.ts'));
    const output = execFileSync(process.execPath, [join(folder, 'example.ts')], { encoding: 'utf8' });
    expect(output).toBe(printed);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

/** GitHub's anchor of a heading. */
const anchor = (heading: string) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(' ', '-');

/** The targets of a page's links and images, except web addresses. */
function linksOf(page: string): string[] {
  const text = readFileSync(join(root, page), 'utf8').replaceAll(/```[\s\S]*?```/g, '');
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)].map((link) => link[1]!).filter((target) => !/^https?:/.test(target));
}

test.each(pages)('every link of %s leads to a page and a heading that exist', (page) => {
  const broken = linksOf(page).filter((target) => {
    const [path = '', heading] = target.split('#');
    const file = path === '' ? join(root, page) : join(root, dirname(page), path);
    if (!existsSync(file)) return true;
    if (heading === undefined) return false;
    const headings = readFileSync(file, 'utf8').matchAll(/^#+ (.*)$/gm);
    return ![...headings].some((found) => anchor(found[1]!) === heading);
  });
  expect(broken).toEqual([]);
});

const read = (page: string): string => readFileSync(join(root, page), 'utf8');
const { files: packageGlobs } = JSON.parse(read('package.json'));
const shippedFiles = globSync(
  [...packageGlobs, ...packageGlobs.map((glob: string) => `${glob}/**`), 'README.md', 'LICENSE'],
  { cwd: root },
);
const isShipped = (path: string): boolean =>
  shippedFiles.some((file) => file === path || file.startsWith(`${path.replace(/\/$/, '')}/`));

const sourcePath = /^(?:checkers|docker|examples|harness|nemesis|system-under-test|test)\/[\w./-]+$/;
const pathsIn = (text: string): string[] =>
  [...text.matchAll(/`([^`\s]+)`/g)].map(([, code]) => code!).filter((code) => sourcePath.test(code));
const userPages = pages.filter((page) => !/^(?:ARCHITECTURE|CONTRIBUTING|docs\/internals|harness\/)/.test(page));

test('documents and files that are cited exist', () => {
  const pattern = 'docs/[[:alnum:]/_-]+\\.md|[[:alnum:]/_-]*[A-Z]{4,}\\.md';
  // The search is many times slower in a UTF-8 locale.
  const env = { ...process.env, LC_ALL: 'C' };
  const cited = execFileSync('git', ['grep', '-IhoE', pattern, '--', ':!*.md'], { cwd: root, env, encoding: 'utf8' });
  const named = new Set([...cited.trim().split('\n'), ...pages.flatMap((page) => pathsIn(read(page)))]);
  const exists = (file: string) => existsSync(join(root, file)) || pages.some((page) => page.endsWith(file));
  expect([...named].filter((file) => !exists(file))).toEqual([]);
});

test.each(pages)('%s links only to files that the package ships', (page) => {
  const targets = linksOf(page).map((link) => link.split('#')[0]!);
  expect(targets.filter((path) => path !== '' && !isShipped(join(dirname(page), path)))).toEqual([]);
});

test.each(userPages)('the paths and imports of %s work in an installed package, unless it says "clone"', (page) => {
  const paragraphs = read(page).split('\n\n');
  const paths = paragraphs.filter((text) => !text.includes('clone')).flatMap(pathsIn);
  const installed = [...read(page).matchAll(/node_modules\/faultline\/([\w./-]*\w)/g)].map(([, path]) => path!);
  expect([...paths, ...installed].filter((path) => !isShipped(path))).toEqual([]);
  expect(read(page)).not.toMatch(/from '[./]+(?:checkers|harness|nemesis|system-under-test)\//);
});

const runsFaultline = (page: string) => page !== 'docs/guide/install.md' && /npx (?:--no )?faultline/.test(read(page));

test.each(userPages.filter(runsFaultline))('%s has commands, so it links to the installation', (page) => {
  expect(linksOf(page).map((link) => join(dirname(page), link))).toContain('docs/guide/install.md');
});

const skill = 'docs/skills/faultline/SKILL.md';

test('the index links to every page of the manual, and file names match titles', () => {
  const manual = pages.filter((page) => /^docs\/\w+\//.test(page));
  const indexed = linksOf('docs/README.md').map((link) => join('docs', link));
  expect(manual.filter((page) => !indexed.includes(page))).toEqual([]);
  const title = (page: string) => /^# (.*)/m.exec(read(page))![1]!;
  const misnamed = manual.filter((page) => basename(page, '.md') !== anchor(title(page)));
  expect(misnamed).toEqual([skill]);
});

test('the page for coding agents has the front matter of a skill, with the name of its directory', () => {
  expect(read(skill)).toMatch(
    new RegExp(`^---\\nname: ${basename(dirname(skill))}\\ndescription: [^\\n:]{1,1024}\\n---\\n`),
  );
});
