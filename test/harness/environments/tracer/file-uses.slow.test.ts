import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { FileUses } from '../../../../harness/environments/tracer/file-uses.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

/** Lines of Python for the nodes n1 and n2, as in `n1 CODE`, and `load` where the load begins. */
async function sharingIn(usesInotify: boolean, script: readonly string[]): Promise<string[]> {
  const directory = scratchDirectory();
  mkdirSync(join(directory, 'modules'));
  const uses = new FileUses({ directories: [], usesInotify, isIgnored: () => false });
  const start = (node: string) => startTraced(python, directory, uses.interceptorOf(node));
  const nodes = { n1: await start('n1'), n2: await start('n2') };
  for (const line of script) {
    if (line === 'load') await uses.beginLoad();
    else expect(await nodes[line.slice(0, 2) as 'n1' | 'n2'].ask(line.slice(3)), line).toBe('ok');
  }
  await uses.flush();
  return uses.shared.map(({ changer, reader }) => `${changer} to ${reader}`);
}

const write = "os.write(file('a'), b'data')";
const read = "open('a').read()";
const lock = "f = file('lock'); libc.flock(f, 2); os.ftruncate(f, 0); os.write(f, b'123'); libc.flock(f, 8)";

describe.runIf(canTrace).each([true, false])('with inotify: %s', (usesInotify) => {
  test.each<[string, string[]]>([
    ['a write', ['load', `n1 ${write}`, `n2 ${read}`]],
    ['a rename', ['load', "n1 os.write(file('t'), b'data'); os.rename('t', 'a')", `n2 ${read}`]],
    [
      'the rename of an older file',
      ["n1 os.write(file('t'), b'data')", 'load', "n1 os.rename('t', 'a')", `n2 ${read}`],
    ],
    ['a file that is then removed', ['load', `n1 ${write}`, `n2 ${read}; os.unlink('a')`]],
    ['a symlink', ['load', `n1 ${write}`, "n2 os.symlink(os.getcwd() + '/a', 'b'); open('b').read()"]],
    [
      'descriptors from before the load',
      ["n1 f = file('a')", "n2 f = open('a')", 'load', "n1 os.write(f, b'data')", 'n2 f.read()'],
    ],
    [
      'mappings from before the load',
      [
        `n1 ${write}; m = mmap.mmap(file('a'), 4)`,
        "n2 m = mmap.mmap(os.open('a', os.O_RDONLY), 4, prot=mmap.PROT_READ)",
        'load',
      ],
    ],
    ['the names in a new directory', ["n1 os.mkdir('d')", 'load', "n1 file('d/7')", "n2 os.listdir('d')"]],
  ])('data passes through %s', async (_, script) => {
    expect(await sharingIn(usesInotify, script)).toEqual(['n1 to n2']);
  });

  const append = "os.write(file('log', os.O_APPEND), b'line')";
  const scratch = `[(${write}, ${read}, os.unlink('a'), os.closerange(3, 99)) for _ in range(20)]`;

  test.each<[string, string[]]>([
    ['a log that is open for reading too', ['load', `n1 ${append}`, `n2 ${append}`, `n1 ${append}`]],
    ['a lock file', ['load', `n1 ${lock}`, `n2 ${lock}`, `n1 ${lock}`]],
    ['a token from before the load', [`n1 f = file('a'); os.write(f, b'token')`, 'load', `n2 ${read}`]],
    ['a file that only its writer reads now', [`n1 ${write}`, `n2 ${read}`, 'load', `n1 ${write}; ${read}`]],
    ['inode numbers that are used again', ['load', `n1 ${scratch}`, `n2 ${scratch}`]],
    ['the listing of an older directory', ['load', "n1 file('modules/pid')", "n2 os.listdir('modules')"]],
  ])('no data passes through %s', async (_, script) => {
    expect(await sharingIn(usesInotify, script)).toEqual([]);
  });
});
