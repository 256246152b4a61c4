import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { basename, delimiter, join, resolve } from 'node:path';

/** Go's linker puts the build ID near the start: in an ELF note, or as text in other formats. */
const headBytes = 32 * 1024;
const goMarks = ['\x04\0\0\0Go\0\0', '\xff Go build ID:'];
const shellScript = /^#!.*\b(?:ba|da|z|k)?sh\b/;
const launchers = /^(?:(?:ba|da|z|k)?sh|g?make|just)$/;
const maxWords = 500;

/**
 * Guesses whether a command starts a Go program: it names one, directly or in a shell script, or it runs a shell or
 * `make` in a Go module.
 */
export function startsGo(command: readonly string[], directory: string, searchPath: string): boolean {
  const headOf = (word: string): string => {
    const directories = word.includes('/') ? [directory] : [...searchPath.split(delimiter), directory];
    return directories.reduce((head, one) => head || readHead(resolve(directory, one, word)), '');
  };
  const isGo = (head: string): boolean => goMarks.some((mark) => head.includes(mark));
  const heads = [...new Set([...command, ...wordsOf(command.join(' '))])].slice(0, maxWords).map(headOf);
  if (heads.some(isGo)) return true;
  const scripts = heads.filter((head, at) => shellScript.test(head) || command[at]?.endsWith('.sh'));
  const isLauncher = launchers.test(basename(command[0]!)) || scripts.length > 0;
  if (isLauncher && existsSync(join(directory, 'go.mod'))) return true;
  return wordsOf(scripts.join('\n').replaceAll(/^\s*#.*/gm, '')).some((word) => isGo(headOf(word)));
}

const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w./+-]+/g))].slice(0, maxWords);

/** Empty unless the path is a readable regular file. */
function readHead(path: string): string {
  try {
    if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return '';
    const file = openSync(path, 'r');
    try {
      const head = Buffer.allocUnsafe(headBytes);
      return head.toString('latin1', 0, readSync(file, head));
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
