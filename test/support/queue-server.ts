import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RunningCommand, start } from './command-line.ts';

export const serverProgram = ['redis-server', 'valkey-server'].find(
  (name) => spawnSync(name, ['--version']).status === 0,
);

export async function freePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  await once(listener.close(), 'close');
  return port;
}

/** A real server on loopback. */
export class QueueServer implements AsyncDisposable {
  readonly url: string;
  readonly #directory = mkdtempSync(join(tmpdir(), 'faultline-queue-'));
  readonly #settings: readonly string[];
  #child: ChildProcess | undefined;

  private constructor(port: number, settings: readonly string[]) {
    this.url = `redis://127.0.0.1:${port}`;
    const own = ['--bind', '127.0.0.1', '--port', String(port), '--dir', this.#directory];
    this.#settings = [...own, '--save', '', '--appendonly', 'yes', ...settings];
  }

  static async start(...settings: string[]): Promise<QueueServer> {
    const server = new QueueServer(await freePort(), settings);
    await server.restart();
    return server;
  }

  /** Every write that the server has received. */
  get journal(): string {
    return globSync(join(this.#directory, '**/*.aof'))
      .map((path) => readFileSync(path, 'latin1'))
      .join('');
  }

  /** Kills the server, and starts it again on the same port. */
  async restart({ losesData = false } = {}): Promise<void> {
    await this.#kill();
    if (losesData) for (const name of readdirSync(this.#directory)) rmSync(join(this.#directory, name), everything);
    const child = spawn(serverProgram!, this.#settings, { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#child = child;
    let log = '';
    await new Promise<void>((resolve, reject) => {
      child.once('close', () => reject(new Error(`the server exited: ${log}`)));
      child.stdout.on('data', (chunk) => {
        log += chunk;
        if (/ready to accept connections/i.test(log)) resolve();
      });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kill();
    rmSync(this.#directory, everything);
  }

  async #kill(): Promise<void> {
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'exit');
  }
}

const everything = { recursive: true, force: true, maxRetries: 5 };

/** Resolves once a worker with one slot is ready. */
export async function startWorker(url: string, ...options: string[]): Promise<RunningCommand> {
  const worker = start(['worker', '--queue', url, '--jobs', '1', ...options]);
  await worker.said('is ready');
  return worker;
}

export async function until(holds: () => boolean | Promise<boolean>, everyMs = 20): Promise<void> {
  while (!(await holds())) await sleep(everyMs);
}

/** The units in the checkpoints of the store. */
export function checkpointed(store: string): string[] {
  try {
    const directory = join(store, '.resume');
    const text = readdirSync(directory).map((name) => readFileSync(join(directory, name), 'utf8'));
    return text.join('').match(/(?<=^\{"unit":")[^"]+/gm) ?? [];
  } catch {
    return [];
  }
}
