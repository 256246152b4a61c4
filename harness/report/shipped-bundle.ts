import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packaged } from '../support/installation.ts';
import type { Bundle, PageName } from './bundle.ts';

/** The name of a page's bundle, which is shipped next to the CLI bundle. */
export const pageFile = (page: PageName): string => `${page}-page.json`;

/** Loads a page's bundle: prebuilt in a package, or built from source in a checkout. */
export async function shippedBundle(page: PageName): Promise<Bundle> {
  if (!loaded.has(page)) loaded.set(page, await load(page));
  return loaded.get(page)!;
}

/** A checkout hashes the sources of a page to find its bundle, and a process may write the reports of many runs. */
const loaded = new Map<PageName, Bundle>();

async function load(page: PageName): Promise<Bundle> {
  if (packaged) return JSON.parse(await readFile(join(import.meta.dirname, pageFile(page)), 'utf8')) as Bundle;
  const { loadBundle } = await import('./bundle.ts');
  return loadBundle(page);
}
