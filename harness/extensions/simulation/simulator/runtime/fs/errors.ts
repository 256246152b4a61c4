import { inspect } from 'node:util';

/** Linux's numbers and libuv's descriptions, on every host. */
const errnos = {
  EPERM: [1, 'operation not permitted'],
  ENOENT: [2, 'no such file or directory'],
  EIO: [5, 'i/o error'],
  EBADF: [9, 'bad file descriptor'],
  EACCES: [13, 'permission denied'],
  EBUSY: [16, 'resource busy or locked'],
  EEXIST: [17, 'file already exists'],
  ENOTDIR: [20, 'not a directory'],
  EISDIR: [21, 'illegal operation on a directory'],
  EINVAL: [22, 'invalid argument'],
  ENOSPC: [28, 'no space left on device'],
  ENAMETOOLONG: [36, 'name too long'],
  ENOTEMPTY: [39, 'directory not empty'],
  ELOOP: [40, 'too many symbolic links encountered'],
} as const;
type Code = keyof typeof errnos;

/** The failure of a system call, before it is known which call and path to report. */
export class Errno {
  readonly code: Code;

  constructor(code: Code) {
    this.code = code;
  }
}

export function fail(code: Code): never {
  throw new Errno(code);
}

export function systemError(code: Code, syscall: string, path?: string, dest?: string): Error {
  const [number, description] = errnos[code];
  const paths = `${path === undefined ? '' : ` '${path}'`}${dest === undefined ? '' : ` -> '${dest}'`}`;
  return Object.assign(
    new Error(`${code}: ${description}, ${syscall}${paths}`),
    { errno: -number, code, syscall },
    path === undefined ? {} : { path },
    dest === undefined ? {} : { dest },
  );
}

/** An error that Node reports for `rm` and `cp` without a failed system call. */
export function treeError(name: string, code: Code, syscall: string, path: string, reason: string): Error {
  const error = new Error(`${reason}: ${syscall} returned ${code} (${errnos[code][1]}) ${path}`);
  return Object.assign(error, { name: 'SystemError', code: name, errno: errnos[code][0], syscall, path });
}

export const codedError = (code: string, message: string, Type: ErrorConstructor = Error): Error =>
  Object.assign(new Type(message), { code });

export const invalidType = (name: string, expected: string, found: unknown): Error =>
  codedError(
    'ERR_INVALID_ARG_TYPE',
    `The "${name}" argument must be ${expected}. Received ${inspect(found)}`,
    TypeError,
  );

export const invalidValue = (name: string, found: unknown): Error =>
  codedError('ERR_INVALID_ARG_VALUE', `The argument '${name}' is invalid. Received ${inspect(found)}`, TypeError);

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (!signal?.aborted) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}
