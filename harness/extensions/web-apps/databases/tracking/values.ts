import { bytesAsText } from '../../../../environments/services/drivers/rows.ts';
import { hexOf } from '../statements/summary.ts';

/** Binary data becomes `\x` and hexadecimal digits, also if it happens to be UTF-8. PHP has NUL inside serialized text. */
export function dataOfBytes(bytes: Buffer): string {
  const isControl = (byte: number): boolean => (byte > 0 && byte < 0x09) || (byte > 0x0d && byte < 0x20);
  return bytes[0] === 0 || bytes.some(isControl) ? hexOf(bytes) : bytesAsText(bytes);
}
