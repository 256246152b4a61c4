import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Collects the licenses of the packages that the files in `modules` belong to. They must ship with the bundled code.
 */
export function licensesOf(modules: readonly string[]): string {
  const directories = modules.flatMap((file) => /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/.exec(file) ?? []);
  return [...new Set([...new Set(directories)].map(licenseOf))].sort().join('\n\n');
}

function licenseOf(directory: string): string {
  const read = (file: string) => readFileSync(join(directory, file), 'utf8').trim();
  const { name, version, license, licenses, author } = JSON.parse(read('package.json'));
  const texts = readdirSync(directory)
    .filter((file) => /^(licen[cs]e|notice)/i.test(file))
    .map(read);
  const heading = `${name} ${version}, ${license ?? licenses?.[0].type}`;
  return `${heading}\n\n${texts.join('\n\n') || `by ${JSON.stringify(author)}`}`;
}
