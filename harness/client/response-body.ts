/** Decodes the bytes of a response. Different content never yields the same result. */

import { isAscii } from 'node:buffer';
import { createHash } from 'node:crypto';
import { MIMEType } from 'node:util';
import zlib from 'node:zlib';
import { normalizeEncoding } from '@exodus/bytes/encoding-lite.js';
import { decoderFor } from '../../checkers/history/text-encoding.ts';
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
  ['deflate', zlib.inflateSync],
  ['br', zlib.brotliDecompressSync],
  ['zstd', unzstd],
]);

/** @throws UnreadableBody */
export function decompressed(bytes: Buffer, headers: Headers): Buffer {
  const codings = String(headers['content-encoding'] ?? '').toLowerCase();
  return (codings.match(/[^\s,]+/g) ?? []).reduceRight(withoutCoding, bytes);
}

function withoutCoding(bytes: Buffer, coding: string): Buffer {
  if (bytes.length === 0 || coding === 'identity') return bytes;
  const decompress = decompressors.get(coding);
  try {
    if (decompress === undefined) throw new Error('expected gzip, deflate, br or zstd');
    return decompress(bytes, { maxOutputLength: maxResponseBytes });
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE' || code === 'too-large') throw tooLarge();
    throw new UnreadableBody(`cannot decode the Content-Encoding '${coding}': ${message}`, {
      code: 'unreadable',
      cause,
    });
  }
}

/** `bytes` are not compressed. @throws UnreadableBody */
export function contentOf(bytes: Buffer, headers: Headers): Content {
  const text = textOf(bytes, charsetOf(headers));
  if (text === undefined) return { body: undefined, binary: hexOrDigest(bytes) };
  if (isJsonNestedTooDeeply(text)) throw tooLarge(`is nested more than ${maxNesting} levels deep (the nesting limit)`);
  try {
    return { body: parseExactJson(text) };
  } catch {
    return { body: undefined, text };
  }
}

/** As in the Fetch Standard, the last header counts, and an invalid type or an unknown charset is ignored. */
function charsetOf(headers: Headers): string {
  const header = headers['content-type'];
  const type = (typeof header === 'string' ? header : header?.at(-1)) ?? 'text/plain';
  if (!/charset=(?!utf-8$)/i.test(type)) return 'utf-8';
  try {
    return normalizeEncoding(new MIMEType(type).params.get('charset') ?? 'utf-8') ?? 'utf-8';
  } catch {
    return 'utf-8';
  }
}

function textOf(bytes: Buffer, charset: string): string | undefined {
  if (charset === 'utf-8' && isAscii(bytes)) return bytes.toString('latin1');
  try {
    return decoderFor(bytes, { charset }).decode(bytes);
  } catch {
    return undefined;
  }
}

const hexOrDigest = (bytes: Buffer): string =>
  bytes.length <= maxHexBytes
    ? `\\x${bytes.toString('hex')}`
    : `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
