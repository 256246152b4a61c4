import { closeSync, openSync, readSync } from 'node:fs';

/** The first line of a script, with its carriage return if it has one. Undefined for a binary or unreadable file. */
export function firstLineOf(path: string): string | undefined {
  const head = Buffer.alloc(512);
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const text = head.toString('utf8', 0, readSync(file, head));
    return text.includes('\0') && !text.startsWith('#!') ? undefined : text.split('\n')[0];
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** True for a script that names no interpreter, which the kernel cannot execute. */
export function needsShell(path: string): boolean {
  const line = firstLineOf(path);
  return line !== undefined && !/^#!\s*\S/.test(line);
}
