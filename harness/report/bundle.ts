import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { root } from '../support/installation.ts';

/** A page's JavaScript and CSS, each self-contained. */
export interface Bundle {
  readonly js: string;
  readonly css: string;
}

interface BuiltBundle extends Bundle {
  /** The bundled files, whose licenses the package must include. */
  readonly modules: readonly string[];
}

const here = join(root, 'harness', 'report');
const caches = join(root, 'node_modules', '.cache', 'faultline');

/** The source directories of each page. The first one contains its `main.tsx`. */
const pages = {
  /** One run. */
  report: [join(here, 'page'), join(here, 'data'), join(here, '..', 'support')],
  /** The runs of a campaign or of a whole store. */
  overview: [
    join(here, 'overview', 'page'),
    join(here, 'overview'),
    join(here, 'page'),
    join(here, 'data'),
    join(here, '..', 'support'),
  ],
} as const;

export type PageName = keyof typeof pages;
export const pageNames = Object.keys(pages) as PageName[];

/**
 * Returns a page's bundle from the cache, which `npm ci` fills, or builds it. The cache is keyed by a digest of the
 * sources, so a report never embeds an outdated page. Concurrent builds are safe, so there is no lock.
 */
export async function loadBundle(page: PageName, cache = join(caches, page)): Promise<BuiltBundle> {
  const file = join(cache, `${await sourceDigest(page)}.json`);
  if (existsSync(file)) return JSON.parse(await readFile(file, 'utf8')) as BuiltBundle;
  const bundle = await build(page);
  // The clone may belong to another user. The next run then builds the page again.
  await save(bundle, file).catch(() => undefined);
  return bundle;
}

async function save(bundle: BuiltBundle, file: string): Promise<void> {
  const cache = dirname(file);
  await mkdir(cache, { recursive: true });
  await writeFileAtomic(file, JSON.stringify(bundle));
  for (const name of await readdir(cache)) {
    // Remove outdated bundles only. Temporary files belong to other processes.
    if (name.endsWith('.json') && join(cache, name) !== file) await rm(join(cache, name), { force: true });
  }
}

/**
 * Hashes the page's sources, the modules that it shares with the harness, and the versions of the bundled dependencies.
 */
async function sourceDigest(page: PageName): Promise<string> {
  const digest = createHash('sha256');
  for (const directory of pages[page]) {
    const names = (await readdir(directory, { recursive: true })).filter((name) => /\.(ts|tsx|css|json)$/.test(name));
    for (const name of names.sort()) digest.update(name).update(await readFile(join(directory, name)));
  }
  digest.update(await readFile(join(here, 'bundle.ts')));
  const { devDependencies } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  for (const name of ['preact', 'uplot', 'vite']) digest.update(`${name}@${devDependencies[name]}`);
  return digest.digest('hex').slice(0, 16);
}

async function build(page: PageName): Promise<BuiltBundle> {
  const [directory] = pages[page];
  const vite = await import('vite').catch((cause: unknown) => {
    throw new Error('building the report page requires vite: run `npm ci` with development dependencies', { cause });
  });
  const result = await vite.build({
    root: directory,
    configFile: false,
    logLevel: 'warn',
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      target: 'es2023',
      lib: { entry: join(directory, 'main.tsx'), formats: ['iife'], name: 'faultlineReport', cssFileName: 'page' },
    },
  });
  const outputs = [result].flat().flatMap((built) => ('output' in built ? built.output : []));
  const script = outputs.find((output) => output.type === 'chunk');
  const style = outputs.find((output) => output.type === 'asset' && output.fileName.endsWith('.css'));
  if (script === undefined || style?.type !== 'asset')
    throw new Error(`vite built no script or no style for the ${page} page`);
  return { js: script.code, css: String(style.source), modules: script.moduleIds.map((file) => relative(root, file)) };
}
