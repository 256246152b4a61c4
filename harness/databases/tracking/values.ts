/** How stored values reach the checker. Different values must stay different. */
import { parseJson } from '../../../checkers/history/tables/exact-number.ts';
import type { Data } from '../../../checkers/races/outcome.ts';
import { bytesAsText } from '../drivers/rows.ts';
import { hexOf } from '../statements/summary.ts';

/** Keeps a number as text if `JSON.parse` would round it. */
export function exactJson(text: string): Data {
  try {
    return parseJson(text) as Data;
  } catch {
    // MariaDB accepts more than JSON.
    return text;
  }
}

/** Binary data becomes `\x` and hexadecimal digits, also if it happens to be UTF-8. PHP has NUL inside serialized text. */
export function dataOfBytes(bytes: Buffer): string {
  const isControl = (byte: number): boolean => (byte > 0 && byte < 0x09) || (byte > 0x0d && byte < 0x20);
  return bytes[0] === 0 || bytes.some(isControl) ? hexOf(bytes) : bytesAsText(bytes);
}
