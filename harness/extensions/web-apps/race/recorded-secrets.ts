/** The credentials of a recording are not stored. Its entries refer to environment variables instead. */

import type { RaceVerdict } from '../../../store/race-record.ts';
import { shellCommand } from '../../../support/format.ts';

/** Of the secrets that hold a variable of the tests. */
export const variablePrefix = 'RACE_ENV_';

const reference = /(?<=(\{\{|\()secrets\.)RACE_\w+/g;

/** The names of the recorded credentials that these templates use. */
export const recordedSecretsIn = (templates: object | string): string[] => [
  ...new Set(JSON.stringify(templates).match(reference)),
];

/** By variable: where the recorded client sent its value. Only races with findings are saved and replayed. */
export function recordedSecretsOf(results: readonly RaceVerdict[]): Map<string, string> {
  const places = new Map<string, string>();
  function search(value: unknown, path: readonly string[]): void {
    if (typeof value === 'string')
      for (const name of recordedSecretsIn(value)) places.set(name, places.get(name) ?? placeOf(value, path));
    else
      for (const [key, inner] of Object.entries(value ?? {})) {
        search(key, []);
        search(inner, Array.isArray(value) ? path : [...path, key]);
      }
  }
  for (const { entry, findings } of results) if (findings.length > 0) search(entry, []);
  return places;
}

function placeOf(template: string, [, part, ...names]: readonly string[]): string {
  if (names.length === 0) return `in a request's ${part === 'path' ? 'URL' : 'body'}`;
  const scheme = /^(\w+[ =])\{\{[^{]*$/.exec(template)?.[1];
  return `in the ${part === 'headers' ? 'header' : 'field'} ${names.at(-1)}${scheme ? `, after "${scheme}"` : ''}`;
}

/** What must be done before a replay. */
export function replayNeeds(results: readonly RaceVerdict[]): string[] {
  const files = new Set(results.flatMap(({ secretsFile }) => secretsFile ?? []));
  const unsaved = recordedSecretsOf(results.filter(({ secretsFile }) => secretsFile === undefined));
  return [
    ...Array.from(files, (path) => `load the tests' credentials with ${shellCommand(['source', path])}`),
    ...Array.from(unsaved, ([name, place]) => `set ${name} to the credential that was sent ${place}`),
  ];
}
