/**
 * `npm run bench -- models [NAME…] [--checkout DIRECTORY] [--limit SECONDS]`: measures how the cost of each model grows.
 * `NAME` selects a model, or a variant such as `kv deletes`. `--checkout` measures another clone, after `npm ci` in it.
 */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { currentBundle } from '../../../harness/support/clone-bundle.ts';
import { root } from '../../../harness/support/installation.ts';
import { print } from '../print.ts';
import { type Cost, costOf } from './check.ts';
import { generate, type Shape } from './load.ts';
import { dimensions, type Ratio, ratiosOf, variations } from './ratios.ts';
import { catalogue, type Subject, subjects } from './subjects.ts';

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: { checkout: { type: 'string', default: root }, limit: { type: 'string', default: '8' } },
});
const limitSeconds = Math.ceil(Number(values.limit));
const bundle = (await currentBundle(realpathSync(values.checkout))) ?? fail(`cannot bundle ${values.checkout}`);
const chosen = (names.length > 0 ? names : catalogue).flatMap(subjectsNamed);

const scratch = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
process.on('SIGINT', () => process.exit(130));

const ratios: (Ratio & { readonly subject: string })[] = [];
const unexpected: Record<string, string>[] = [];

console.log('CPU time and peak memory for 100,000 operations with 3% timeouts, and ratios of CPU time');
printRow('', ['CPU s', 'MiB', ...dimensions]);
for (const subject of chosen) {
  const costs = await measureVariations(subject);
  const own = ratiosOf(costs);
  ratios.push(...own.map((ratio) => ({ ...ratio, subject: subject.name })));
  const { cpuMs, peakMiB } = costs.get('base')!;
  const cells = dimensions.map((name) => show(own.find(({ dimension }) => dimension === name)));
  printRow(subject.name, [(cpuMs / 1000).toFixed(2), peakMiB.toFixed(0), ...cells]);
}

if (unexpected.length > 0) print('wrong or undecided verdicts', unexpected);
const worst = ratios.sort((a, b) => b.cpu / b.goal - a.cpu / a.goal).slice(0, 10);
print(
  'the ten worst ratios, relative to their goals',
  worst.map((ratio) => ({
    model: ratio.subject,
    dimension: ratio.dimension,
    CPU: show(ratio),
    goal: ratio.goal,
    memory: ratio.memory.toFixed(1),
  })),
);

function subjectsNamed(wanted: string): Subject[] {
  const found = subjects.filter(({ name, model }) => name === wanted || model === wanted);
  return found.length > 0 ? found : fail(`no store generates histories for '${wanted}'`);
}

async function measureVariations({ name: subject, model, store }: Subject): Promise<Map<string, Cost>> {
  const file = join(scratch, 'history.jsonl');
  const costs = new Map<string, Cost>();
  let written: Shape | undefined;
  let hasKeys = true;
  for (const { name, shape, through } of variations) {
    if (shape.turnover && !hasKeys) continue;
    if (shape !== written) {
      const generated = generate(store, shape);
      writeFileSync(file, generated.events.map((event) => `${JSON.stringify(event)}\n`).join(''));
      hasKeys = generated.hasKeys;
      written = shape;
    }
    const cost = await costOf({ bundle, through, model, file, limitSeconds });
    if (cost.verdict === 'not exported') continue;
    costs.set(name, cost);
    const expected = shape.violation ? 'violation' : 'pass';
    if (cost.verdict !== expected) unexpected.push({ model: subject, variation: name, expected, got: cost.verdict });
  }
  return costs;
}

function show(ratio: Ratio | undefined): string {
  return ratio === undefined ? '-' : `${ratio.isLowerBound ? '>' : ''}${ratio.cpu.toFixed(1)}`;
}

function printRow(name: string, cells: readonly string[]): void {
  console.log(name.padEnd(26) + cells.map((cell) => cell.padStart(10)).join(''));
}

function fail(why: string): never {
  throw new Error(why);
}
