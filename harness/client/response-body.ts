/** Decodes the bytes of a response. Different content never yields the same result. */

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import zlib from 'node:zlib';
import type { HttpResponse } from '../../system-under-test/contract/http.ts';
import { isJsonNestedTooDeeply, maxNesting } from '../../system-under-test/contract/nesting.ts';
import { parseExactJson } from '../support/exact-json.ts';
import { zstdFrames } from './zstd-frames.ts';

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;
export type Content = Pick<HttpResponse, 'body' | 'text' | 'binary'>;

/** Before and after decompression, so that a broken server cannot exhaust the harness's memory. */
export const maxResponseBytes = 32 * 1024 * 1024;
const maxHexBytes = 1024;

export class UnreadableBody extends Error {
  readonly code: 'too-large' | 'unreadable';

  constructor(message: string, { code, ...options }: ErrorOptions & Pick<UnreadableBody, 'code'>) {
    super(message, options);
    this.code = code;
  }
}

export const tooLarge = (how = `has more than ${maxResponseBytes / 2 ** 20} MiB (the size limit)`): UnreadableBody =>
  new UnreadableBody(`the response ${how}`, { code: 'too-large' });

/** `headers` have lower-case names. @throws UnreadableBody */
export const decodeResponse = (bytes: Buffer, headers: Headers): Content =>
  contentOf(decompressed(bytes, headers), headers);

type Decompress = (bytes: Buffer, options: { maxOutputLength: number }) => Buffer;

/** Some servers omit the zlib wrapper (RFC 9110, 8.4.1.2), whose first byte names method 8. */
const inflate: Decompress = (bytes, options) =>
  (bytes[0]! & 0x0f) === 8 ? zlib.inflateSync(bytes, options) : zlib.inflateRawSync(bytes, options);

/** Node stops after the first frame, and some versions accept a truncated one. Neither is reported as an error. */
const unzstd: Decompress = (bytes, options) => {
  if (zlib.zstdDecompressSync === undefined) throw new Error('it needs Node 22.15 or later');
  const contents: Buffer[] = [];
  let length = 0;
  for (const frame of zstdFrames(bytes)) {
    const content = zlib.zstdDecompressSync(frame, options);
    length += content.length;
    if (length > options.maxOutputLength) throw tooLarge();
    contents.push(Buffer.from(content));
  }
  return Buffer.concat(contents);
};

const decompressors = new Map<string, Decompress>([
  ['gzip', zlib.gunzipSync],
  ['x-gzip', zlib.gunzipSync],
  ['deflate', inflate],
  ['br', zlib.brotliDecompressSync],
  ['zstd', unzstd],
]);

/** @throws UnreadableBody */
export function decompressed(bytes: Buffer, headers: Headers): Buffer {
  const codings = String(headers['content-encoding'] ?? '').toLowerCase();
  return (codings.match(/[^\s,]+/g) ?? []).reduceRight(withoutCoding, bytes);
}

function withoutCoding(bytes: Buffer, coding: string): Buffer {
  if (bytes.length === 0 || ['identity', 'none', 'binary'].includes(coding)) return bytes;
  const decompress = decompressors.get(coding);
  try {
    if (decompress === undefined) throw new Error('expected gzip, deflate, br or zstd');
    return decompress(bytes, { maxOutputLength: maxResponseBytes });
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE' || code === 'too-large') throw tooLarge();
    // The header is wrong: it names a charset, or a gateway has decompressed the body and kept the header.
    if (isUtf8(bytes)) return bytes;
    throw new UnreadableBody(`cannot decode the Content-Encoding '${coding}': ${message}`, {
      code: 'unreadable',
      cause,
    });
  }
}

/** `bytes` are not compressed. @throws UnreadableBody */
export function contentOf(bytes: Buffer, headers: Headers): Content {
  const text = textOf(bytes, String(headers['content-type']));
  if (text === undefined) return { body: undefined, binary: hexOrDigest(bytes) };
  if (isJsonNestedTooDeeply(text)) throw tooLarge(`is nested more than ${maxNesting} levels deep (the nesting limit)`);
  try {
    return { body: parseExactJson(text.startsWith('\ufeff') ? text.slice(1) : text) };
  } catch {
    return { body: undefined, text };
  }
}

function textOf(bytes: Buffer, type: string): string | undefined {
  // Many servers label UTF-8 as Latin-1. ASCII in UTF-16 is valid UTF-8 too, but has zero bytes.
  if (isUtf8(bytes) && !(/utf-16/i.test(type) && bytes.includes(0))) return bytes.toString();
  const charset = /;\s*charset="?([\w.:-]+)/i.exec(type)?.[1]?.toLowerCase();
  const isBigEndian = charset === 'utf-16' && (bytes[0] === 0xfe || bytes[0] === 0);
  try {
    // Without `fatal`, different bytes would become the same replacement character.
    return new TextDecoder(isBigEndian ? 'utf-16be' : charset, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

const hexOrDigest = (bytes: Buffer): string =>
  bytes.length <= maxHexBytes
    ? `\\x${bytes.toString('hex')}`
    : `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
