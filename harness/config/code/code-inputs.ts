/** What selects the tested code apart from its files: variables, installed packages and images. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { runSync } from '../../config/compose-command.ts';
import { standardVariable } from '../../config/known-secrets.ts';
import { secretsOfDefined } from '../../config/secret-sources.ts';
import { attempt } from '../../support/paths.ts';

/** Digests by name, such as `variable MODE`. */
export type CodeInputs = Record<string, string>;

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);
const textOf = (path: string): string => attempt(() => readFileSync(path, 'utf8')) ?? '';

/** `process.env.NAME`, `process.env['NAME']`, and a shell's `$NAME` or `${NAME}`. */
const reference = /(?<=\bprocess\.env(?:\.|\[['"])|\$\{?)[A-Z][A-Z\d_]*\b/g;
const secretsField = /\bsecrets['"]?\s*:\s*(?:\[[^\]]*\]|(?:\s*(?:-\s*\S+|#.*))+)/g;

/** Secrets are left out, because a short one could be guessed from its digest. */
function variablesIn(definitions: readonly string[]): [name: string, value: string][] {
  const text = definitions.map(textOf).join('\n');
  const declared: readonly string[] = text.match(secretsField)?.join().match(/\w+/g) ?? [];
  const isSecret = (name: string, value: string): boolean =>
    declared.includes(name) || /PASS|SECRET|TOKEN|KEY$/.test(name) || secretsOfDefined(name, value).length > 0;
  return [...new Set(text.match(reference))].sort().flatMap((name): [string, string][] => {
    const value = process.env[name];
    return value === undefined || standardVariable.test(name) || isSecret(name, value) ? [] : [[name, value]];
  });
}

const manifestIn = (directory: string): { version?: string; dependencies?: object } =>
  attempt(() => JSON.parse(textOf(join(directory, 'package.json')))) ?? {};

const versionsOf = (project: string, names: readonly string[]): string[] =>
  names.toSorted().map((name) => `${name}@${manifestIn(join(project, 'node_modules', name)).version}`);

function installedPackages(project: string): string[] {
  const namesIn = (scope: string): string[] => attempt(() => readdirSync(join(project, 'node_modules', scope))) ?? [];
  return namesIn('')
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) => (name.startsWith('@') ? namesIn(name).map((one) => `${name}/${one}`) : name));
}

/** What the machines of a fleet must share. Their paths differ, and so do their optional and development packages. */
export const sharedInputs = (project: string, definitions: readonly string[]): string[] => [
  ...variablesIn(definitions).flatMap(([name, value]) => (isAbsolute(value) ? [] : `${name}=${value}`)),
  ...versionsOf(project, Object.keys(manifestIn(project).dependencies ?? {})),
];

/** What must not change on one machine before `--resume`. */
export const localInputs = (project: string, definitions: readonly string[]): CodeInputs => ({
  'installed packages': digestOf(versionsOf(project, installedPackages(project)).join()),
  ...Object.fromEntries(variablesIn(definitions).map(([name, value]) => [`variable ${name}`, digestOf(value)])),
});

/** Undefined if this machine does not have the image. */
export function imageIdOf(name: string): string | undefined {
  const { status, stdout } = runSync('docker', ['image', 'inspect', '--format={{.Id}}', '--', name]);
  return status === 0 ? stdout.trim() : undefined;
}
