import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export type Decoder = InstanceType<typeof TextDecoder>;

export const maxByteOrderMarkBytes = 3;

/**
 * The decoder for a text that starts with these bytes. A byte-order mark overrides `charset`, and is removed.
 *
 * By default, invalid bytes throw a TypeError, because replacing them could make two different values equal. That rules
 * out the library's `legacyHookDecode`, which always replaces them.
 */
export const decoderFor = (start: Uint8Array, { charset = 'utf-8', fatal = true } = {}): Decoder =>
  new TextDecoder(getBOMEncoding(start) ?? charset, { fatal });

/** UTF-16 without its mark can be valid UTF-8, with a zero byte beside each letter. */
export const startsWithZeroByte = (text: string): boolean => text.slice(0, 2).includes('\0');

export const invalidText = {
  what: 'the file is not valid UTF-8, or UTF-16 with a byte-order mark',
  right: 'save it as UTF-8, unpack it if it is compressed, or copy it again if it was cut off',
};
