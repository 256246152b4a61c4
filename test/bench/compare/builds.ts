/** Installs faultline as users get it, from this checkout or from an earlier commit. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../../../harness/support/installation.ts';

export interface Build {
  readonly name: string;
  /** The CLI of the package, and that of the sources. */
  readonly launcher: string;
  readonly cloneLauncher: string;
}

export const currentBuild = (scratch: string): Promise<Build> => packaged('now', root, join(scratch, 'now'));

export async function buildOfCommit(revision: string, scratch: string): Promise<Build> {
  const { stdout: commit } = await execa('git', ['rev-parse', '--short=7', `${revision}^{commit}`], { cwd: root });
  const clone = join(scratch, `${commit}-source`);
  mkdirSync(clone);
  await execa('git', ['archive', commit], { cwd: root, encoding: 'buffer', buffer: false }).pipe('tar', ['x'], {
    cwd: clone,
  });
  await execa('npm', ['ci'], { cwd: clone });
  return packaged(commit, clone, join(scratch, commit));
}

async function packaged(name: string, clone: string, directory: string): Promise<Build> {
  mkdirSync(directory);
  const { stdout } = await execa('npm', ['pack', '--silent', '--pack-destination', directory], { cwd: clone });
  await execa('tar', ['xf', stdout.split('\n').at(-1)!, '--strip-components', '1'], { cwd: directory });
  symlinkSync(join(clone, 'node_modules'), join(directory, 'node_modules'));
  const launcher = 'harness/cli/faultline.js';
  return { name, launcher: join(directory, launcher), cloneLauncher: join(clone, launcher) };
}
