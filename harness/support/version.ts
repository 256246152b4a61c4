import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './installation.ts';

export interface Version {
  readonly version: string;
  readonly commit?: string;
}

/** A file next to the bundle that records its commit, since a package has no git history. A clone does not have it. */
export const buildRecord = 'build.json';

let running: Version | undefined;

/** Read once, because the code of a process does not change. */
export function faultlineVersion(): Version {
  running ??= readVersion();
  return running;
}

function readVersion(): Version {
  const { version } = read<Version>(join(root, 'package.json'));
  const record = join(import.meta.dirname, buildRecord);
  const { commit } = existsSync(record) ? read<{ commit?: string }>(record) : { commit: commitOfClone() };
  return commit === undefined ? { version } : { version, commit };
}

export function commitOfClone(): string | undefined {
  // Not execa: it takes about 130 ms of CPU time to load. Not an import either, since every command loads this file.
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  try {
    const stdio: ['ignore', 'pipe', 'ignore'] = ['ignore', 'pipe', 'ignore'];
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: root, stdio, encoding: 'utf8' }).trim();
  } catch {
    return undefined;
  }
}

const read = <Content>(path: string): Content => JSON.parse(readFileSync(path, 'utf8')) as Content;
