/**
 * Runs random file calls under the tracer on a real file system, and checks that the model can leave what a copy of its
 * image holds. As root: `unshare --mount node compare.ts ext4|xfs EMPTY_DIRECTORY SEED COUNT [control]`. Each line of the
 * output is the result of one sequence. A control syncs everything after the copy, so that each real loss must disagree.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { isDeepStrictEqual } from 'node:util';
import { execa } from 'execa';
import { buildTracer } from '../../../../../harness/environments/tracer/build.ts';
import { TracedDisk } from '../../../../../harness/environments/tracer/disk/traced-disk.ts';
import { Tracer } from '../../../../../harness/environments/tracer/tracer.ts';
import { type FileSystem, LoopDisk, type Tree, treeOf } from './loop-disk.ts';
import { background, type Sequence, sequencesOf } from './sequences.ts';
import { findOutcome } from './witness.ts';

export interface Comparison {
  readonly hasLost: boolean;
  /** Only if the model cannot leave the real state. */
  readonly disagreement?: Sequence & { readonly cached: string[]; readonly real: string[] };
}

/** The log of XFS fills the image, which makes copies slower. */
const sequencesPerImage = 50;
const [type, work, seed, count, mode] = process.argv.slice(2) as [FileSystem, string, string, string, string?];
const tracerProgram = await buildTracer();
await execa('mount', ['-t', 'tmpfs', 'tmpfs', work]);
const loop = new LoopDisk(type, work);

for (const [index, sequence] of sequencesOf(Number(seed), Number(count)).entries()) {
  if (index % sequencesPerImage === 0) await loop.format();
  console.log(JSON.stringify(await compare(sequence, String(index))));
}

async function compare(sequence: Sequence, name: string): Promise<Comparison> {
  const directory = join(loop.root, name);
  fs.mkdirSync(directory);
  const disk = await perform(sequence, directory);
  const real = await loop.readAfterPowerLoss(name);
  const cached = treeOf(directory);
  if (mode === 'control') disk.cache.unsynced.syncAll();
  const outcome = findOutcome(disk.cache, real);
  if (outcome === undefined) disk.cache.clear();
  else disk.cache.losePowerWith(() => outcome);
  const hasLost = !isDeepStrictEqual(cached, real);
  if (isDeepStrictEqual(treeOf(directory), real)) return { hasLost };
  return { hasLost, disagreement: { ...sequence, cached: describe(cached), real: describe(real) } };
}

async function perform({ before, calls }: Sequence, directory: string): Promise<TracedDisk> {
  const disk = new TracedDisk(directory, false);
  const tracer = new Tracer(tracerProgram, directory, [disk]);
  const [program, ...launch] = await tracer.launcher();
  const python = ['python3', '-uBS', join(import.meta.dirname, '../calls.py')];
  const child = execa(program!, [...launch, ...python], { cwd: directory, reject: false, stderr: 'inherit' });
  const replies = createInterface(child.stdout)[Symbol.asyncIterator]();
  for (const line of [...before, "libc.syncfs(os.open('.', os.O_RDONLY))", ...calls]) {
    if (line === background.commit) syncUnseen(`${directory}-${disk.changes}`, 'a');
    else if (line.startsWith(background.writeBack))
      syncUnseen(join(directory, line.slice(background.writeBack.length)), 'r');
    else {
      child.stdin.write(`${line}\n`);
      if ((await replies.next()).done) throw new Error(`the program ended at: ${line}`);
    }
  }
  await tracer.end();
  await child;
  if (tracer.problem !== undefined) throw new Error(tracer.problem);
  return disk;
}

function syncUnseen(path: string, flags: string): void {
  if (flags === 'r' && !fs.existsSync(path)) return;
  const descriptor = fs.openSync(path, flags);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

/** Gives each run of equal bytes as `start:value`. */
function describe(tree: Tree): string[] {
  return Array.from(tree, ([path, text]) => {
    if (text === null) return `${path}/`;
    const runs = Array.from(text.matchAll(/(.)\1*/gs), (run) => `${run.index}:${run[1]!.charCodeAt(0)}`);
    return `${path} has ${text.length} bytes: ${runs.join(' ')}`;
  });
}
