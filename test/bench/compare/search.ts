/** What the search costs, and how much it gets done, on etcd and on a very light server. Needs Linux, etcd and Go. */
import { once } from 'node:events';
import { cpSync, globSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import type { RunRecord, VerdictRecord } from '../../../harness/store/run-record.ts';
import { print } from '../print.ts';
import type { Build } from './builds.ts';
import { startCpuProfile } from './cpu-profile.ts';
import { rounded } from './measure.ts';

interface Situation {
  readonly system: string;
  readonly command: string;
  /** How many such commands run at once. */
  readonly copies?: number;
  /** The CPU times are divided by it. */
  readonly walks?: number;
  /** Scripts that run beside them. Each prints a line when it is ready. */
  readonly neighbours?: readonly string[];
}

const walk = `run --workload register --nodes 3 --concurrency 75 --rate 75 --time-limit 30s --seed 5
  --drawn-faults --nemesis random-walk,partition,kill,pause`;
const walksFile = {
  workloads: 'register',
  nemeses: 'random-walk,partition,kill,pause',
  nodes: 3,
  concurrency: 75,
  rate: 75,
  'time-limit': '30s',
  seed: 5,
  repeat: 4,
};
const inCampaign = { command: 'campaign walks.yaml --jobs 1', walks: walksFile.repeat };
/** 1,000 connections, which stay below the usual limit on open files. */
const holdSockets = `
  const net = require('node:net');
  let left = 1000;
  const connect = () => (left-- > 0 ? net.connect(server.address().port, '127.0.0.1', connect) : console.log());
  const server = net.createServer().listen(0, '127.0.0.1', connect);`;
const spin = "process.stdout.write('\\n', () => { for (;;); })";

const situations: Readonly<Record<string, Situation>> = {
  'light-walk': { system: 'light.yaml', command: walk },
  'light-walks': { system: 'light.yaml', ...inCampaign },
  'light-sockets': { system: 'light.yaml', command: walk, neighbours: Array(10).fill(holdSockets) },
  'light-four': { system: 'light.yaml', command: walk, copies: 4 },
  'light-campaign': { system: 'light.yaml', command: 'campaign --seed 1' },
  'etcd-walk': { system: 'etcd', command: walk },
  'etcd-walks': { system: 'etcd', ...inCampaign },
  'etcd-campaign': { system: 'etcd', command: 'campaign --seed 1 --for 1m' },
  'etcd-busy': {
    system: 'etcd',
    command: 'campaign --seed 1 --for 1m',
    neighbours: Array(availableParallelism()).fill(spin),
  },
};

const kinds = {
  runs: /\0run\0|cli[/-]client-process/,
  campaign: /faultline\.js\0campaign/,
  supervisors: /processes[/-]supervisor/,
  tracers: /\0serve\0/,
  nodes: /^(\S*\/)?(light|etcd)\0/,
};

interface SearchComparison {
  readonly builds: readonly Pick<Build, 'name' | 'launcher'>[];
  /** By version. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly scratch: string;
  readonly rows: readonly string[] | undefined;
}

export async function compareSearch({ builds, nodes, scratch, rows = Object.keys(situations) }: SearchComparison) {
  const cwd = join(scratch, 'light');
  cpSync(join(import.meta.dirname, 'light'), cwd, { recursive: true });
  writeFileSync(join(cwd, 'walks.yaml'), JSON.stringify(walksFile));
  await execa('go', ['build', 'light.go'], { cwd });
  const contenders = [...nodes].flatMap(([version, node]) =>
    builds.map(({ name, launcher }) => ({ title: `${name}, ${version}`, node, launcher })),
  );
  // Builds the tracer, and fills the compile cache.
  const warmUp = 'run --system light.yaml --workload register --nemesis partition --time-limit 1s --rate 50'.split(' ');
  for (const { node, launcher } of contenders) await execa(node, [launcher, ...warmUp], { cwd, reject: false });
  for (const row of rows) {
    const situation = situations[row];
    if (situation === undefined) throw new Error(`--row: expected one of ${Object.keys(situations).join(', ')}`);
    const columns = new Map<string, Record<string, number>>();
    for (const { title, node, launcher } of contenders)
      columns.set(title, await measure(situation, node, launcher, cwd));
    const [first = {}] = columns.values();
    print(
      `${row}, once. CPU times are in seconds for each ${situation.walks === undefined ? 'command' : 'walk'}`,
      Object.keys(first).map((figure) => ({
        figure,
        ...Object.fromEntries([...columns].map(([title, figures]) => [title, rounded(figures[figure] ?? 0)])),
      })),
    );
  }
}

async function measure(situation: Situation, node: string, launcher: string, cwd: string) {
  const { system, command, copies = 1, neighbours = [] } = situation;
  const store = mkdtempSync(join(cwd, 'store-'));
  const beside = neighbours.map((script) => execa(process.execPath, ['-e', script], { reject: false }));
  await Promise.all(beside.map(({ stdout }) => once(stdout, 'data')));
  const stopProfile = startCpuProfile(kinds);
  const args = [launcher, ...command.split(/\s+/), '--system', system, '--store', store];
  const results = await Promise.all(Array.from({ length: copies }, () => execa(node, args, { cwd, reject: false })));
  const cpu = stopProfile();
  for (const neighbour of beside) neighbour.kill();
  await Promise.all(beside);

  const minutes = Math.max(...results.map(({ durationMs }) => durationMs)) / 60_000;
  const runs = globSync(join(store, '*/*T*/verdict.json')).map((path) => figuresOfRun(dirname(path)));
  const walks = runs.filter(({ hasWalk }) => hasWalk);
  const secondsOf = (kind: string): number => (cpu[kind] ?? 0) / copies / (situation.walks ?? 1);
  return {
    ...Object.fromEntries(Object.keys(kinds).map((kind) => [`CPU: ${kind}`, secondsOf(kind)])),
    'CPU: all of faultline': sum(Object.keys(kinds), secondsOf) - secondsOf('nodes'),
    'wall time': 60 * minutes,
    runs: runs.length,
    'passed runs': runs.filter(({ verdict }) => verdict === 'pass').length,
    walks: walks.length,
    'walks with a step': walks.filter(({ steps }) => steps > 0).length,
    'steps a minute': sum(runs, ({ steps }) => steps) / minutes,
    'leader changes a minute': sum(runs, ({ leaderChanges }) => leaderChanges) / minutes,
    "a walk's share of its run": sum(walks, ({ walkNs }) => walkNs) / sum(walks, ({ runNs }) => runNs),
  };
}

function figuresOfRun(directory: string) {
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
  const { nemesis, phases }: RunRecord = JSON.parse(read('run.json'));
  const { verdict, reached }: VerdictRecord = JSON.parse(read('verdict.json'));
  const events = read('history.jsonl')
    .split('\n')
    .filter((line) => line.includes('"f":"random-walk-'))
    .map((line) => JSON.parse(line));
  const last = events.at(-1);
  return {
    verdict,
    hasWalk: nemesis.includes('random-walk'),
    steps: sum(Object.values(last?.value.evidence?.measured.steps ?? {}), Number),
    leaderChanges: reached?.leaderChanges ?? 0,
    walkNs: last === undefined ? 0 : last.time - events[0].time,
    runNs: sum(phases, ({ startNs, endNs }) => (endNs ?? startNs) - startNs),
  };
}

const sum = <Item>(items: readonly Item[], of: (item: Item) => number): number =>
  items.reduce((total, item) => total + of(item), 0);
