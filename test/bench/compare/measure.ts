import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { median } from '../print.ts';

export interface Measurement {
  readonly wallMs: number;
  /** Only known on Linux. */
  readonly cpuMs: number;
  readonly exitCode: number | null;
  readonly stdout: string;
  /** The last line of output, if it is a JSON object. */
  readonly answer: Readonly<Record<string, unknown>>;
}

export async function measure([program, ...args]: readonly string[], variables = {}): Promise<Measurement> {
  // Node 20 reads extra certificates as it starts, which triples the time of a process that does nothing.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...variables };
  const cpuBeforeMs = childrenCpuMs();
  const startMs = performance.now();
  const { status, stdout } = spawnSync(program!, args, { env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  const wallMs = performance.now() - startMs;
  await setImmediate(); // handles Ctrl-C
  return { wallMs, cpuMs: childrenCpuMs() - cpuBeforeMs, exitCode: status, stdout, answer: parseAnswer(stdout) };
}

/** `cutime` and `cstime` of proc(5), which count in hundredths of a second. */
function childrenCpuMs(): number {
  if (process.platform !== 'linux') return Number.NaN;
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

function parseAnswer(output: string): Measurement['answer'] {
  for (const text of [output, output.trim().split('\n').at(-1)!]) {
    try {
      return Object(JSON.parse(text));
    } catch {}
  }
  return {};
}

/** Runs the contenders in turn, so that a change in host load affects them all. Returns the results of each. */
export async function alternate<Result>(rounds: number, contenders: readonly (() => Promise<Result>)[]) {
  const results = contenders.map((): Result[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [at, contender] of contenders.entries()) results[at]!.push(await contender());
  return results;
}

export const medianOf = <Result>(results: readonly Result[], figure: (result: Result) => unknown): number =>
  median(results.map((result) => Number(figure(result))));

/** Three significant digits, or a dash if there is no figure. */
export const rounded = (figure: number): number | string =>
  Number.isNaN(figure) ? '-' : Number(figure.toPrecision(3));
