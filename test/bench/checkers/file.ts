import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serializeEvent } from '../../../checkers/history/formats/jsonl.ts';
import { generate, type Workload } from './generator.ts';

export const faultline = join(import.meta.dirname, '../../../harness/cli/faultline.js');
const measure = join(import.meta.dirname, 'at-exit.js');

export interface WholeProcess {
  readonly exitCode: number | null;
  /** The last line of output, parsed as JSON. */
  readonly answer: {
    readonly verdict: string;
    readonly procedure: string;
    readonly parseMs: number;
    readonly checkMs: number;
  };
  readonly wallMs: number;
  readonly peakMb: number;
}

/** Writes the workload's history to a temporary file, calls `use` with it and removes it. */
export async function withFile<T>(workload: Workload, use: (path: string) => T): Promise<Awaited<T>> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    const path = join(folder, 'history.jsonl');
    writeHistory(workload, path);
    return await use(path);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs `faultline check FILE --json …` in a separate process. */
export function checkFile(path: string, args: readonly string[]): WholeProcess {
  const usageFile = `${path}.usage`;
  const began = performance.now();
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', measure, faultline, 'check', path, '--json', ...args],
    { encoding: 'utf8', env: { ...process.env, FAULTLINE_USAGE_FILE: usageFile }, maxBuffer: 2 ** 28 },
  );
  const wallMs = performance.now() - began;
  const last = stdout.trim().split('\n').at(-1) ?? '';
  if (!last.startsWith('{')) throw new Error(`faultline check failed: ${stderr}${stdout}`);
  return { exitCode: status, answer: JSON.parse(last), wallMs, peakMb: Number(readFileSync(usageFile, 'utf8')) / 1024 };
}

export function writeHistory(workload: Workload, path: string): void {
  const file = openSync(path, 'w');
  let lines: string[] = [];
  const flush = (): void => {
    writeSync(file, lines.join(''));
    lines = [];
  };
  generate(workload, 1, (event) => {
    lines.push(`${serializeEvent(event)}\n`);
    if (lines.length === 10_000) flush();
  });
  flush();
  closeSync(file);
}
