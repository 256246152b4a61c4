/** One history, as several programs would write it in JSON Lines. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { writeHistory } from '../checkers/file.ts';
import { print } from '../print.ts';
import type { HistoryOptions } from './histories.ts';
import { alternate, measure, medianOf, rounded } from './measure.ts';

const layouts: Record<string, (event: HistoryEvent) => string> = {
  manual: ({ process, type, f, key, value }) => JSON.stringify({ process, type, f, key, value }),
  'Go: a map, with UnixNano': ({ process, type, f, key, value = null, time }) =>
    `${JSON.stringify({ f, key, process }).slice(0, -1)},"time":${1_790_000_000_123_456_789n + BigInt(time)},${JSON.stringify({ type, value }).slice(1)}`,
  'Python: spaces, with an extra field': ({ process, type, f, key, value = null, time }) =>
    JSON.stringify({ process, type, f, key, value, time, thread: `worker-${process}` }).replaceAll(/[:,]/g, '$& '),
};

export async function compareLayouts({ builds, nodes, scratch, rounds, small }: HistoryOptions): Promise<void> {
  const names = ['recorder', ...Object.keys(layouts)];
  const paths = names.map((_, at) => join(scratch, `layout-${at}.jsonl`));
  const operations = small ? 10_000 : 1_000_000;
  writeHistory({ name: 'layouts', object: 'cell', model: 'kv', keys: 10, processes: 10, operations }, paths[0]!);
  const events = readFileSync(paths[0]!, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  for (const [at, write] of Object.values(layouts).entries())
    writeFileSync(paths[at + 1]!, events.map(write).join('\n'));
  for (const [version, node] of nodes) {
    const results = await alternate(
      rounds,
      paths.map((path) => () => measure([node, builds[0]!.launcher, 'check', path, '--model', 'kv'])),
    );
    if (results.flat().some(({ exitCode }) => exitCode !== 0)) throw new Error('expected a pass for every layout');
    const cpu = results.map((some) => medianOf(some, ({ cpuMs }) => cpuMs));
    const wall = results.map((some) => medianOf(some, ({ wallMs }) => wallMs));
    print(
      `${operations} operations on Node ${version}, whole process, ms`,
      names.map((layout, at) => ({
        layout,
        CPU: rounded(cpu[at]!),
        'CPU / recorder': rounded(cpu[at]! / cpu[0]!),
        wall: rounded(wall[at]!),
        'wall / recorder': rounded(wall[at]! / wall[0]!),
      })),
    );
  }
}
