/**
 * `npm run bench follow [MINUTES] [CLONE…]`: runs `faultline check --follow` on histories that are written at 2,000
 * operations per second and become illegal at the very end. Default: five minutes. Other clones of faultline follow the
 * same files concurrently.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, createReadStream, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { print } from '../print.ts';
import { faultline, withFile } from './file.ts';
import type { Workload } from './generator.ts';

const operationsPerSecond = 2000;
const minutes = Number(process.argv[2] ?? 5);
const clones = process.argv.slice(3).map((clone) => join(clone, 'harness/cli/faultline.js'));
const common = { object: 'cell', processes: 10, unknown: 0.001, lieAt: 0.9995 } as const;

/** `already` is the number of operations in the file before following starts. */
const histories: readonly (Workload & { readonly already: number })[] = [
  { ...common, name: 'one endless key', model: 'register', already: 0, operations: 0 },
  { ...common, name: 'one endless key, a million before', model: 'register', already: 1_000_000, operations: 0 },
  { ...common, name: 'keys that come and go', model: 'kv', already: 0, operations: 0, keys: 3, rotate: 150 },
];

async function followed(whole: string, model: string, already: number) {
  const growing = `${whole}.growing`;
  writeFileSync(growing, '');
  const followers = [faultline, ...clones].map((program) => new Follower(program, growing, model));
  await paced(whole, growing, 2 * already, () => {
    for (const follower of followers) follower.look();
  });
  const writtenAt = performance.now();
  return Promise.all(followers.map((follower) => follower.result(writtenAt)));
}

/** A process that follows the file. */
class Follower {
  private readonly program: string;
  private readonly child: ChildProcess;
  private readonly ended: Promise<number>;
  private output = '';
  private mostMb = 0;
  private seconds = 0;

  constructor(program: string, file: string, model: string) {
    this.program = program;
    const args = [program, 'check', file, '--follow', '--model', model, '--json', '--idle', '60s'];
    this.child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    this.child.stdout!.on('data', (text: Buffer) => {
      this.output += text.toString();
    });
    this.ended = once(this.child, 'exit').then(() => performance.now());
  }

  /** Memory and CPU time so far, as reported by the operating system. */
  look(): void {
    if (this.child.exitCode !== null) return;
    const read = (name: string) => readFileSync(join('/proc', String(this.child.pid), name), 'utf8');
    this.mostMb = Math.max(this.mostMb, Math.round(Number(/VmRSS:\s+(\d+)/.exec(read('status'))?.[1] ?? 0) / 1024));
    const fields = read('stat').split(') ')[1]!.split(' ');
    this.seconds = (Number(fields[11]) + Number(fields[12])) / 100;
  }

  async result(writtenAt: number) {
    const endedAt = await this.ended;
    const { verdict } = JSON.parse(this.output.trim().split('\n').at(-1)!) as { verdict: string };
    const toldAfterS = Math.round((endedAt - writtenAt) / 100) / 10;
    return { program: this.program, verdict, toldAfterS, mostMb: this.mostMb, processorS: this.seconds };
  }
}

/** Copies the file line by line: the first `atOnce` immediately, and the rest at the rate of a real run. */
async function paced(from: string, to: string, atOnce: number, onSecond: () => void): Promise<void> {
  const perTick = (operationsPerSecond * 2) / 20;
  let began = performance.now();
  let written = 0;
  let ticks = 0;
  let lines: string[] = [];
  for await (const line of createInterface({ input: createReadStream(from) })) {
    const isEarly = written < atOnce;
    if (lines.push(line) < (isEarly ? 100_000 : perTick)) continue;
    appendFileSync(to, `${lines.join('\n')}\n`);
    written += lines.length;
    lines = [];
    if (isEarly) {
      began = performance.now();
      continue;
    }
    if (++ticks % 20 === 0) onSecond();
    await sleep(Math.max(0, began + ticks * 50 - performance.now()));
  }
  if (lines.length > 0) appendFileSync(to, `${lines.join('\n')}\n`);
}

for (const { already, ...history } of histories) {
  const operations = already + operationsPerSecond * 60 * minutes;
  const rows = await withFile({ ...history, operations }, (whole) => followed(whole, history.model, already));
  print(`check --follow, ${history.name}, ${minutes} min`, rows);
}
