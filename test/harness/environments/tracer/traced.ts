import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect, onTestFinished, vi } from 'vitest';
import { buildTracer } from '../../../../harness/environments/tracer/build.ts';
import { architectureObstacle, calls } from '../../../../harness/environments/tracer/system-calls.ts';
import { type Interceptor, Tracer } from '../../../../harness/environments/tracer/tracer.ts';

export const canTrace = process.platform === 'linux' && architectureObstacle() === undefined;

let built: Promise<string> | undefined;

export function sanitizedTracer(): Promise<string> {
  if (built === undefined) vi.stubEnv('FAULTLINE_SANITIZE', '1');
  built ??= buildTracer().finally(() => vi.unstubAllEnvs());
  return built;
}

export function scratchDirectory(): string {
  const path = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-tracer-ä-')));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Starts a program that replies to each line of its input with a line. */
export async function startTraced(command: readonly string[], directory: string, ...interceptors: Interceptor[]) {
  return startUnder(new Tracer(await sanitizedTracer(), directory, interceptors), command, directory);
}

export async function startUnder(tracer: Tracer, command: readonly string[], directory: string) {
  onTestFinished(() => tracer.end());
  const [program, ...launch] = await tracer.launcher();
  const child = execa(program!, [...launch, ...command], { cwd: directory, reject: false, stderr: 'inherit' });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    tracer,
    pid: child.pid!,
    async ask(line: string): Promise<string> {
      child.stdin.write(`${line}\n`);
      return String((await lines.next()).value);
    },
    async kill() {
      await tracer.end();
      await child;
      expect(tracer.problem).toBeUndefined();
    },
  };
}

const [timer_create, userfaultfd] = process.arch === 'arm64' ? [107, 282] : [222, 323];
const numbers = { ...calls, timer_create, userfaultfd };

/** Executes each line as Python, and replies with `result`, or with the name of the error. */
export const python = [
  'python3',
  '-uBS',
  join(import.meta.dirname, 'calls.py'),
  ...Object.entries(numbers).map((pair) => pair.join('=')),
];
