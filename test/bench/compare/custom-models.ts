/** Custom models without hints, beside another checker, which finds the object's name in `MODEL`. */

import { readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { print } from '../print.ts';
import type { HistoryOptions } from './histories.ts';
import { alternate, type Measurement, measure, medianOf, rounded } from './measure.ts';
import { eventsOf } from './models/histories.ts';

const loads = [
  { clients: 5, operations: 2000, unknown: 0 },
  { clients: 5, operations: 500, unknown: 2 },
  { clients: 20, operations: 2000, unknown: 0 },
  { clients: 50, operations: 2000, unknown: 0 },
  { clients: 50, operations: 2000, unknown: 5 },
];

export async function compareCustomModels({
  builds,
  nodes,
  scratch,
  rounds,
  checker,
  small,
}: HistoryOptions): Promise<void> {
  const path = join(scratch, 'custom.jsonl');
  const model = join(scratch, 'model.mjs');
  const check = [builds[0]!.launcher, 'check', path, '--model', model, '--time-limit', '5s', '--json'];
  const commands = new Map(Array.from(nodes, ([version, node]) => [version, [node, ...check]]));
  if (checker !== undefined) commands.set('other', ['sh', '-c', `${checker} "$0"`, path]);
  const shapes = loads
    .slice(0, small ? 1 : undefined)
    .flatMap((load) => [false, true].map((isStale) => ({ ...load, isStale })));
  for (const object of ['versioned', 'stream', 'lossy'] as const) {
    // Node 20 loads no TypeScript.
    const source = stripTypeScriptTypes(readFileSync(join(import.meta.dirname, 'models/objects.ts'), 'utf8'));
    writeFileSync(model, `${source}\nexport default modelOf('${object}');`);
    const rows: Record<string, string | number>[] = [];
    for (const { isStale, ...load } of shapes) {
      writeFileSync(
        path,
        eventsOf({ object, isStale, ...load })
          .map((event) => `${JSON.stringify(event)}\n`)
          .join(''),
      );
      const expected = isStale ? 'violation' : 'pass';
      const results = await alternate(
        rounds,
        Array.from(commands.values(), (command) => () => measure(command, { MODEL: object })),
      );
      const cells = Array.from(commands.keys(), (name, at) => [name, cellOf(results[at]!, expected)]);
      rows.push({ ...load, expected, ...Object.fromEntries(cells) });
    }
    print(`The model ${object}: CPU / wall time of the whole process, ms`, rows);
  }
}

function cellOf(results: readonly Measurement[], expected: string): string {
  const other = results.find(({ answer }) => answer.verdict !== expected);
  if (other?.answer.verdict === 'undecided') return 'undecided';
  if (other !== undefined) throw new Error(`expected ${expected}, got ${other.stdout}`);
  return `${rounded(medianOf(results, ({ cpuMs }) => cpuMs))} / ${rounded(medianOf(results, ({ wallMs }) => wallMs))}`;
}
