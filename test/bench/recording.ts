/**
 * Measures the operations per second that the harness can record (generators, clients, recorder and history file)
 * against a no-op server on the same host.
 */
import { fork } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '../../harness/client/client.ts';
import { HttpTransport } from '../../harness/client/http-transport.ts';
import { DirectPerformer } from '../../harness/client/performer.ts';
import { TimeLimit } from '../../harness/client/time-limit.ts';
import { drive } from '../../harness/run/clients/workers.ts';
import { HistoryFile } from '../../harness/run/recording/history-file.ts';
import { Recorder } from '../../harness/run/recording/recorder.ts';
import { randomFrom } from '../../harness/support/random.ts';
import { nsPerSecond, type Time } from '../../harness/support/time.ts';
import { each, until } from '../../harness/workloads/generator/combinators.ts';
import type { Perform } from '../../system-under-test/contract/operation.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { bound as systemFrom } from '../system-under-test/plug-in/bound.ts';
import { median, print } from './print.ts';

const seconds = 3;

const performRequest: Perform = async ({ f, key = null, value = null }, { http }) => {
  await http({ method: 'POST', path: `/v1/${f}`, body: { key, value } });
  return { value: null };
};

const nothing: System = {
  name: 'nothing',
  summary: 'answers everything with null',
  operations: { read: performRequest, write: performRequest },
  options: {},
  bugs: [],
  health: { status: async () => undefined },
};

/** The same system, defined in YAML. */
const bound = systemFrom(
  `name: nothing
summary: answers everything with null
operations:
  read:
    request: { method: POST, path: /v1/read, body: { key: '{{key}}' } }
    answers: [{ when: status = 200, ok: body.value }]
  write:
    request: { method: POST, path: /v1/write, body: { key: '{{key}}', value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true }]
`,
);

await benchRecording();

async function benchRecording(): Promise<void> {
  const server = fork(join(import.meta.dirname, 'null-server.ts'), { stdio: 'inherit' });
  const port = await new Promise<number>((resolve) => server.once('message', resolve as (port: unknown) => void));
  try {
    const rows = [];
    for (const workers of [1, 10, 50]) {
      const rates = { native: [] as number[], bound: [] as number[] };
      for (let round = 0; round < 3; round++) {
        rates.native.push(await record(port, workers, nothing));
        rates.bound.push(await record(port, workers, bound));
      }
      rows.push({
        clients: workers,
        'recorded operations/s (median of 3)': Math.round(median(rates.native)),
        'through a file that plugs the system in': Math.round(median(rates.bound)),
      });
    }
    print('harness: recorded operations per second against a server that does nothing', rows);
  } finally {
    server.disconnect();
  }
}

async function record(port: number, workers: number, system: System): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const file = new HistoryFile(join(directory, 'history.jsonl'), (error) => {
    throw error;
  });
  const started = process.hrtime.bigint();
  const time: Time = {
    nowNs: () => Number(process.hrtime.bigint() - started),
    after: (delayMs, run) => {
      const timer = setTimeout(run, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
  };
  const recorder = new Recorder(time, file);
  const transports = Array.from({ length: workers }, () => new HttpTransport(() => ({ host: '127.0.0.1', port })));
  const clients = transports.map((transport) => {
    const performer = new DirectPerformer({
      system,
      nodes: ['n1'],
      transport,
      time,
      pause: async () => undefined,
      limit: new TimeLimit(time),
    });
    return new Client({ performer, nodes: ['n1'], timeoutMs: 5000, attempts: 1, sessions: false });
  });
  let value = 0;
  await drive({
    generator: until(
      seconds * nsPerSecond,
      each((_, { random }) =>
        random() < 0.5 ? { f: 'read', key: `r${value >> 8}` } : { f: 'write', key: `r${value >> 8}`, value: value++ },
      ),
    ),
    workers,
    time,
    random: randomFrom(1, 'bench'),
    processes: Array.from({ length: workers }, (_, i) => i),
    signal: new AbortController().signal,
    async perform(worker, process, operation) {
      recorder.invoke(process, operation);
      const result = await clients[worker]!.perform(operation);
      recorder.complete(process, operation, result);
      return result;
    },
  });
  const took = time.nowNs() / nsPerSecond;
  await Promise.all(transports.map((transport) => transport.close()));
  file.close();
  if (statSync(join(directory, 'history.jsonl')).size < recorder.count * 50)
    throw new Error('the history is too short');
  rmSync(directory, { recursive: true });
  return recorder.count / 2 / took;
}
