/** Validates and normalizes the arguments of `fs` functions, with Node's error codes. */
import { fileURLToPath } from 'node:url';
import { constants } from './constants.ts';
import { codedError, invalidType, invalidValue } from './errors.ts';

/** The options of all functions. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: unknown;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
}

export function toOptions(options: unknown): Options {
  if (options === undefined || options === null || typeof options === 'function') return {};
  if (typeof options !== 'string' && typeof options !== 'object')
    throw invalidType('options', 'one of type string or object', options);
  const result = (typeof options === 'string' ? { encoding: options } : options) as Options;
  const { encoding } = result;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding)) throw invalidValue('encoding', encoding);
  return result;
}

export function toPath(path: unknown, name = 'path'): string {
  let text = path;
  if (path instanceof Uint8Array) text = Buffer.from(path).toString();
  else if ((path as URL | undefined)?.href && (path as URL).protocol) text = fileURLToPath(path as URL);
  if (typeof text !== 'string') throw invalidType(name, 'of type string or an instance of Buffer or URL', path);
  if (text.includes('\0')) throw invalidValue(name, path);
  return text;
}

export function toInteger(value: unknown, name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  const message = `The value of "${name}" is out of range. It must be >= ${min} && <= ${max}. Received ${value}`;
  throw codedError('ERR_OUT_OF_RANGE', message, RangeError);
}

export const toFd = (fd: unknown): number => toInteger(fd, 'fd', 0, 2 ** 31 - 1);

/** Undefined means the descriptor's own position. */
export const toPosition = (position: unknown): number | undefined =>
  typeof position === 'bigint' || Number.isSafeInteger(position)
    ? Number(position) < 0
      ? undefined
      : Number(position)
    : undefined;

export function toMode(mode: unknown, fallback?: number): number {
  if (typeof mode !== 'string') return toInteger(mode ?? fallback, 'mode', 0, 2 ** 32 - 1);
  if (!/^[0-7]+$/.test(mode)) throw invalidValue('mode', mode);
  return Number.parseInt(mode, 8);
}

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC } = constants;

export function toFlags(flags: unknown): number {
  if (typeof flags === 'number') return flags;
  const text = flags ?? 'r';
  if (typeof text !== 'string' || !/^(r|rs|sr|w|wx|xw|a|ax|xa|as|sa)\+?$/.test(text)) throw invalidValue('flags', text);
  const when = (letter: string, bits: number): number => (text.includes(letter) ? bits : 0);
  const access = when('+', O_RDWR) || (text.includes('r') ? O_RDONLY : O_WRONLY);
  return access | when('w', O_CREAT | O_TRUNC) | when('a', O_CREAT | O_APPEND) | when('x', O_EXCL) | when('s', O_SYNC);
}

/** Shares the memory of the view. */
export function toView(view: unknown, name = 'buffer'): Uint8Array {
  if (!ArrayBuffer.isView(view)) throw invalidType(name, 'an instance of Buffer, TypedArray, or DataView', view);
  return view instanceof Uint8Array ? view : new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}

export function toViews(views: unknown): Uint8Array[] {
  if (!Array.isArray(views)) throw invalidType('buffers', 'an ArrayBufferView[]', views);
  return views.map((view) => toView(view, 'buffers'));
}

export const toBytes = (data: unknown, encoding: unknown): Uint8Array =>
  typeof data === 'string' ? Buffer.from(data, (encoding || 'utf8') as BufferEncoding) : toView(data, 'data');

export function toTimeMs(time: unknown, nowMs: number): number {
  if (time instanceof Date) return time.getTime();
  const seconds = typeof time === 'string' ? Number(time) : time;
  if (!Number.isFinite(seconds)) throw invalidType('time', 'an instance of Date or an Time in seconds', time);
  return (time as number) < 0 && typeof time === 'number' ? nowMs : (seconds as number) * 1000;
}

export function encodeName(name: string, { encoding }: Options): string | Buffer {
  if (!encoding || encoding === 'utf8') return name;
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding);
}
