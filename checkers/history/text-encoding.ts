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

export const invalidText = {
  what: 'the file is not valid UTF-8, or UTF-16 with a byte-order mark',
  right: 'save it as UTF-8, or unpack it if it is compressed',
};
