import { globSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { root } from '../support/installation.ts';

const tsc = (...args: string[]) => execa(join(root, 'node_modules/.bin/tsc'), args, { cwd: root, lines: true });

/** Writes `dist/types`. The compiler declares every imported module, but the exported types refer to few of them. */
export async function writeDeclarations(): Promise<void> {
  await tsc('-p', import.meta.dirname);
  const manifest: { exports: Record<string, { types?: string }> } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  const entries = Object.values(manifest.exports).flatMap(({ types }) => types ?? []);
  const { stdout } = await tsc('--ignoreConfig', '--listFilesOnly', '--module', 'nodenext', ...entries);
  const reachable = new Set(stdout.map((file) => resolve(root, file)));
  for (const file of globSync('dist/types/**/*.d.ts', { cwd: root }))
    if (!reachable.has(join(root, file))) rmSync(join(root, file));
}
