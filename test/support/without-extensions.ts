/** `node without-extensions.ts DIRECTORY [NAME...]` copies the source there without these extensions, by default all. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extensionNames, root } from './parts.ts';

const sources = ['checkers', 'docker', 'harness', 'nemesis', 'system-under-test'];
const manifests = ['package.json', 'package-lock.json', 'tsconfig.json'];

const [copy, ...named] = process.argv.slice(2);
if (copy === undefined) throw new Error('expected the directory for the copy');
for (const path of [...sources, ...manifests]) cpSync(join(root, path), join(copy, path), { recursive: true });

// The copy needs its own caches, so node_modules is not one link.
mkdirSync(join(copy, 'node_modules'));
for (const name of readdirSync(join(root, 'node_modules')).filter((name) => !/^\.(cache|vite)/.test(name)))
  symlinkSync(join(root, 'node_modules', name), join(copy, 'node_modules', name));

const extensions = join(copy, 'harness/extensions');
const lists = readdirSync(extensions).filter((name) => name.endsWith('.ts'));
for (const name of named.length > 0 ? named : extensionNames) {
  rmSync(join(extensions, name), { recursive: true });
  for (const list of lists) {
    const lines = readFileSync(join(extensions, list), 'utf8').split('\n');
    writeFileSync(join(extensions, list), lines.filter((line) => !line.includes(`'./${name}/`)).join('\n'));
  }
}
