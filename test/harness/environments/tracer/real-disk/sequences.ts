/** Random sequences of file calls, as lines for `calls.py`. */
import fc from 'fast-check';

/** What Linux does by itself, and no tracer sees. */
export const background = { commit: 'commit the journal', writeBack: 'write back ' } as const;

const fileName = fc.constantFrom('a', 'a', 'a', 'b', 'b', 'd/a', 'd/c');
const anyName = fc.oneof({ weight: 4, arbitrary: fileName }, fc.constantFrom('d', 'e', 'd/e'));
const pages = (max: number) => fc.nat(max).map((count) => count * 4096);
const position = fc.oneof(fc.nat(600), fc.nat(30_000), pages(7));
const length = fc.oneof(fc.nat(600), fc.nat(13_000), pages(2)).map((bytes) => bytes || 4096);
const long = (value: number): string => `ctypes.c_long(${value})`;

const call = fc
  .record({ one: fileName, other: fileName, from: anyName, to: anyName, at: position, size: length, byte: fc.nat(254) })
  .chain(({ one, other, from, to, at, size, byte }) => {
    const data = `bytes([${byte + 1}]) * ${size}`;
    const file = `file('${one}')`;
    const mapping = `m = mmap.mmap(${file}, 0)`;
    // The tracer sees a mapped page only at some calls, and so misses the versions between them.
    const look = `mmap.mmap(${file}, 0)`;
    const page = at - (at % 4096);
    return fc.constantFrom(
      `os.write(file('${one}', os.O_APPEND), ${data})`,
      `os.writev(file('${one}', os.O_APPEND), [${data}, b'!'])`,
      `os.write(file('${one}', os.O_TRUNC), ${data})`,
      `os.pwrite(${file}, ${data}, ${at})`,
      `os.pwrite(file('${other}'), ${data}, ${at})`,
      `os.pwrite(file('${one}', os.O_DSYNC), ${data}, ${at})`,
      `os.write(file('${one}', os.O_SYNC | os.O_APPEND), ${data})`,
      `os.pwritev(${file}, [${data}], ${at}, os.RWF_SYNC)`,
      `os.copy_file_range(file('${other}'), ${file}, ${size}, 0, ${at})`,
      `${mapping}; m[${at}:${at + size}] = (${data})[:len(m[${at}:${at + size}])]; ${look}; m.close()`,
      `${mapping}; m[:1] = bytes([${byte}]); m[-1:] = bytes([${byte}]); m.flush(0, 1); ${look}; m.close()`,
      `${mapping}; ${page} < len(m) and m.flush(${page}, min(${size}, len(m) - ${page})); m.close()`,
      `os.ftruncate(${file}, ${at})`,
      `os.posix_fallocate(${file}, ${at}, ${size})`,
      `libc.fallocate(${file}, ${[1, 3, 16, 17][byte % 4]}, ${long(at)}, ${long(size)})`,
      `libc.sync_file_range(${file}, ${long(at)}, ${long(size)}, 7)`,
      `f = os.open('.', os.O_RDWR | os.O_TMPFILE); os.write(f, ${data}); ${byte % 2} and os.fsync(f); ` +
        `os.link(f'/proc/self/fd/{f}', '${to}', src_dir_fd=f)`,
      `os.rename('${from}', '${to}')`,
      `os.rename('${one}', '${other}')`,
      `libc.renameat2(-100, b'${from}', -100, b'${to}', 2)`,
      `os.link('${one}', '${to}')`,
      `os.unlink('${one}')`,
      `os.${byte % 2 ? 'mkdir' : 'rmdir'}('${to}')`,
      `sync('${byte % 3 ? from : '.'}')`,
      `os.fdatasync(${file})`,
      background.commit,
      background.writeBack + one,
    );
  });

export interface Sequence {
  /** These are durable before the others begin. */
  readonly before: readonly string[];
  readonly calls: readonly string[];
}

export function sequencesOf(seed: number, count: number): Sequence[] {
  const start = ["os.mkdir('d')", "os.write(file('a'), b'.' * 22_000)"];
  const sequence = fc.record({
    before: fc.array(call, { maxLength: 4 }).map((calls) => [...start, ...calls]),
    calls: fc.array(call, { minLength: 2, maxLength: 16, size: 'max' }),
  });
  return fc.sample(sequence, { seed, numRuns: count, unbiased: true });
}
