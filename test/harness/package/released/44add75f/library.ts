import assert from 'node:assert/strict';
import {
  builtInWorkload,
  type ComposeProject,
  type DefinedOperations,
  defineConfig,
  defineSystem,
  defineWorkload,
  generators,
  type RunResult,
  run,
  type SystemDefinition,
} from 'faultline';

const operations: DefinedOperations<string> = { acquire: () => ({ token: 1 }), release: () => true };
const definition: SystemDefinition<string> = {
  name: 'locks',
  start: { command: ['lock-server', '{{clientPort}}'] },
  connect: ({ host, port }) => `${host}:${port}`,
  operations,
};

export const portOf = ({ port = 8080 }: ComposeProject): number => port;

export const commandOf = ({ start }: SystemDefinition<string>): readonly string[] =>
  typeof start === 'object' ? start.command : [];

type Acquired = Awaited<ReturnType<Required<DefinedOperations<string>>['acquire']>>;
export const nextToken = (acquired: Acquired): number => ('held' in acquired ? 1 : acquired.token + 1);

const lock = builtInWorkload('lock');
const workload = defineWorkload({ ...lock, name: 'limited', load: () => generators.limit(500, lock.load()) });
export default defineConfig({ systems: [defineSystem(definition)], workloads: [workload] });

const result: RunResult = await run({
  system: 'raft-kv',
  workload: 'lock',
  environment: 'simulated',
  timeLimit: '3s',
  seed: 1,
});
assert.equal(result.verdict, 'pass', result.why);
