import zlib, { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decodeResponse, decompressed, maxResponseBytes } from '../../../harness/client/response-body.ts';

const json = '{"granted":true,"by":"Zoë"}';
const decode = (bytes: Buffer | string, encoding?: string | string[], type?: string) =>
  decodeResponse(Buffer.from(bytes), { 'content-encoding': encoding, 'content-type': type });

const compressed: [string | string[], Buffer][] = [
  ['gzip', gzipSync(json)],
  ['X-GZIP', gzipSync(json)],
  ['deflate', deflateSync(json)],
  ['br', brotliCompressSync(json)],
  ['zstd', zstdCompressSync(json)],
  ['gzip, identity, br', brotliCompressSync(gzipSync(json))],
  [['zstd', 'gzip'], gzipSync(zstdCompressSync(json))],
];

test.each(compressed)('%s is decompressed, unless it is truncated', (encoding, bytes) => {
  expect(decode(bytes, encoding)).toEqual({ body: JSON.parse(json) });
  expect(() => decode(bytes.subarray(0, -9), encoding)).toThrow('cannot decode the Content-Encoding');
});

test.each([
  ['gzip', gzipSync],
  ['zstd', zstdCompressSync],
])('%s may have several frames, whose total size is limited', (encoding, compress) => {
  expect(decode(Buffer.concat([compress('[1,'), compress(''), compress('2]')]), encoding)).toEqual({ body: [1, 2] });
  const frames = Array(33).fill(compress(Buffer.alloc(maxResponseBytes / 32)));
  expect(() => decode(Buffer.concat(frames), encoding)).toThrow('more than 32 MiB');
});

test.each(['utf-8', 'gzip', 'br', 'lz4'])('plain text is unreadable with the Content-Encoding %s', (encoding) => {
  expect(() => decode(json, encoding)).toThrow(`cannot decode the Content-Encoding '${encoding}'`);
});

test.each([
  ['ISO-8859-1', Buffer.from(json, 'latin1')],
  ['unknown', Buffer.from(json)],
  ['utf-8', Buffer.from(`\ufeff${json}`)],
  ['"utf-16le"', Buffer.from(json, 'utf16le')],
  ['UTF-16', Buffer.from(`\ufeff${json}`, 'utf16le').swap16()],
])('the charset %s is decoded', (charset, bytes) => {
  expect(decode(bytes, undefined, `application/json; charset=${charset}`)).toEqual({ body: JSON.parse(json) });
});

test.each([undefined, '', 'json', 'application/json'])('the Content-Type %j means UTF-8', (type) => {
  expect(decode(json, undefined, type)).toEqual({ body: JSON.parse(json) });
});

test('other bytes stay distinct', () => {
  expect(decode(Buffer.of(0xff, 1), undefined, 'text/plain; charset=unknown').binary).toBe('\\xff01');
  const [first, same, other] = [1, 1, 2].map((last) => decode(Buffer.alloc(5000, 0xff).fill(last, 4999)).binary);
  expect(first).toMatch(/^sha256:[\da-f]{64}$/);
  expect(same).toBe(first);
  expect(other).not.toBe(first);
});

test.each(['9007199254740993', '9007199254741000', '12345678901234567.89'])('%s is not rounded', (numeral) => {
  expect(decode(numeral).body).toBe(numeral);
  expect(decode(gzipSync(`{"a":${numeral}}`), 'gzip').body).toEqual({ a: numeral });
});

test('nesting is limited, but brackets in text are not', () => {
  const nested = (levels: number) => `${'['.repeat(levels)}1${']'.repeat(levels)}`;
  expect(() => decode(nested(501))).toThrow('more than 500 levels');
  expect(JSON.stringify(decode(nested(500)).body)).toBe(nested(500));
  expect(decode(JSON.stringify([`"${nested(501)}`])).body).toEqual([`"${nested(501)}`]);
  expect(decode(`[log] ${nested(501)}`).text).toBe(`[log] ${nested(501)}`);
});

test.each([0, 10, 300, 16_384, 400_000])('two zstd frames of %i bytes with checksums are read whole', (length) => {
  const text = 'a'.repeat(length);
  const frame = zlib.zstdCompressSync(text, { params: { [zlib.constants.ZSTD_c_checksumFlag]: 1 } });
  const headers = { 'content-encoding': 'zstd' };
  expect(String(decompressed(Buffer.concat([frame, frame]), headers))).toBe(text + text);
  const both = Buffer.concat([frame, frame]);
  for (let missing = 1; missing < frame.length; missing++)
    expect(() => decompressed(both.subarray(0, -missing), headers)).toThrow('a frame is incomplete');
});
