import { join } from 'node:path';
import { execa } from 'execa';

/** Builds the programs `c` and `go`, which print their clocks. */
export async function buildClockPrograms(directory: string, compiler = 'cc', env = {}): Promise<void> {
  const run = execa({ cwd: import.meta.dirname, env: { CGO_ENABLED: '0', ...env } });
  await run`${compiler} -static -Wl,-Ttext-segment=0x10000 -o ${join(directory, 'c')} clocks.c`;
  await run`go build -o ${join(directory, 'go')} clocks.go`;
}
