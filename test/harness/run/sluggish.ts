import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { start, temporaryStore } from '../../support/command-line.ts';

const directory = join(import.meta.dirname, '../../testdata/systems/sluggish');

/** A project with the system, whose file has this defect by default, and the given further lines. */
export function sluggishProject(defect: string, ...lines: string[]) {
  const { path: cwd, remove } = temporaryStore();
  afterAll(remove);
  const text = readFileSync(join(directory, 'system.yaml'), 'utf8')
    .replace('default: none', `default: ${defect}`)
    .replace('server.mjs', join(directory, 'server.mjs'));
  writeFileSync(join(cwd, 'system.yaml'), [text, ...lines].join('\n'));
  const faultline = (words: string, env: NodeJS.ProcessEnv = {}) => start(words.split(' '), { cwd, env }).ended;
  return { cwd, faultline };
}

export const shortRun = 'run --system system.yaml --workload set --rate 30 --time-limit 4s --seed 1';
