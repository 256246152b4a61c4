import { readFileSync, statSync } from 'node:fs';
import { decoderFor, invalidText, startsWithZeroByte } from '../../checkers/history/text-encoding.ts';
import { UsageError } from './errors.ts';

/** Just below the longest string that V8 can hold. */
export const maxTextFileBytes = 500 * 2 ** 20;

/**
 * Reads a user's text file in UTF-8, or in UTF-16 with a byte-order mark. Normalizes line endings.
 * @throws UsageError naming the file and the problem; `what` is the kind of file
 */
export function readTextFile(path: string, what: string): string {
  let bytes: Uint8Array;
  try {
    const { size } = statSync(path);
    if (size > maxTextFileBytes)
      throw new Error(`expected at most ${maxTextFileBytes} bytes (the text file size limit), found ${size}`);
    bytes = readFileSync(path);
  } catch (error) {
    throw new UsageError(`${what} ${path}: ${(error as Error).message}`, { cause: error });
  }
  try {
    const text = decoderFor(bytes).decode(bytes);
    if (startsWithZeroByte(text)) throw new Error('the text starts with a zero byte');
    return text.replaceAll(/\r\n?/g, '\n');
  } catch (error) {
    throw new UsageError(`${what} ${path}: ${invalidText.what}; ${invalidText.right}`, { cause: error });
  }
}

/** Reads another program's settings, such as `.env`. Like that program, it replaces invalid bytes. */
export function readSettingsFile(path: string): string {
  const bytes = readFileSync(path);
  return decoderFor(bytes, { fatal: false }).decode(bytes);
}
