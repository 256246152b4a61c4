/** Derives mutants from the sites in plain servers. `testdata/mutants/mutation.mjs` has the rules. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaults, defaultsFor, type RunRequest } from '../../../harness/run/plan.ts';

const sources = join(import.meta.dirname, '../../testdata/mutants');

/** Each is named after its workload. */
export const servers = ['register', 'set', 'counter', 'queue', 'lock'];

const sitesByRule = {
  drop: /when\('([\w-]+)'/g,
  never: /when\('([\w-]+)'/g,
  split: /step\('([\w-]+)'/g,
  forget: /stored\('([\w-]+)'/g,
  twice: /^ {4}(\w+)\(\{.*\{$/gm,
};

export function mutantsOf(server: string): string[] {
  const source = readFileSync(join(sources, `${server}.mjs`), 'utf8');
  return Object.entries(sitesByRule).flatMap(([rule, sites]) =>
    Array.from(source.matchAll(sites), ([, site]) => `${rule}-${site}`),
  );
}

/** Copies the servers, with a system file that allows every mutant. Returns the path of that file. */
export function installMutants(directory: string): string {
  cpSync(sources, directory, { recursive: true });
  const path = join(directory, 'mutants.yaml');
  const values = new Set(['none', ...servers.flatMap(mutantsOf)]);
  writeFileSync(path, readFileSync(path, 'utf8').replace('[none]', JSON.stringify([...values])));
  return path;
}

/** The default flags, and the kills without which no state is forgotten. */
export const mutantRequest = (system: string, server: string, mutant: string): RunRequest => ({
  ...defaults,
  ...defaultsFor(system, server),
  system,
  environment: 'simulated',
  workload: server,
  nemesis: mutant === 'none' || mutant.startsWith('forget') ? 'kill' : 'none',
  seed: 1,
  bugs: [],
  options: { server, mutant },
});
