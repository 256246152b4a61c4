import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunSummary } from '../../harness/store/run-summary.ts';
import { canHost, runInHost } from './host-pool.ts';

export const launcher = join(import.meta.dirname, '../../harness/cli/faultline.js');

/** The bundle that the launcher would run. Finding it takes a tenth of a short command, so `slow-setup.ts` does that once. */
export const bundledMain = process.env.FAULTLINE_TEST_MAIN;

export interface ExitedCommand {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly ms: number;
}

export interface RunningCommand {
  readonly child: ChildProcess;
  readonly ended: Promise<ExitedCommand>;
  /** Resolves when standard error contains this. */
  said(text: string): Promise<void>;
}

interface StartOptions {
  readonly node?: string;
  readonly script?: string;
  readonly cwd?: string;
  /** Added to the environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** Starts a process group, so that `process.kill(-pid)` acts like Ctrl-C in a terminal. */
  readonly ownGroup?: boolean;
}

/** Runs `faultline` in a separate process, as a user would. */
export function start(
  args: readonly string[],
  { node = process.execPath, script = bundledMain ?? launcher, ownGroup = false, cwd, env }: StartOptions = {},
): RunningCommand {
  const began = performance.now();
  const child = spawn(node, [script, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: ownGroup,
    cwd,
    env: { ...process.env, ...env },
  });
  let stdout = '';
  let stderr = '';
  let wake = (): void => undefined;
  child.stdout.on('data', (chunk) => {
    stdout += chunk;
  });
  child.stderr.on('data', (chunk) => {
    stderr += chunk;
    wake();
  });
  const ended = new Promise<ExitedCommand>((resolve) => {
    child.on('close', (code) => {
      resolve({ code, stdout, stderr, ms: performance.now() - began });
      wake();
    });
  });
  const said = async (text: string): Promise<void> => {
    while (!stderr.includes(text)) {
      if (child.exitCode !== null || child.signalCode !== null)
        throw new Error(`it ended without saying '${text}': ${stderr}`);
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
  return { child, ended, said };
}

/** In the slow tests, common commands reuse a process. Use `start` to test what a process does at its start or exit. */
export async function faultline(...args: string[]): Promise<ExitedCommand> {
  if (bundledMain === undefined || !canHost(args)) return start(args).ended;
  const began = performance.now();
  return { ...(await runInHost(args)), ms: performance.now() - began };
}

/** Returns the JSON output of `faultline run`. */
export async function summaryOfRun(...args: string[]): Promise<RunSummary> {
  const { stdout, stderr } = await faultline('run', '--json', ...args);
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as RunSummary;
}

/** Creates a temporary store, which `remove` deletes. */
export function temporaryStore(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
