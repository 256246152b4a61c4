/** `faultline check` on four lines, beside a Node process that does nothing. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { node20, noNode20 } from '../../support/oldest-node.ts';
import { print } from '../print.ts';
import type { Build } from './builds.ts';
import { alternate, measure, medianOf, rounded } from './measure.ts';

const nodes = { ...(node20 && { 20: node20 }), 24: process.execPath };

const historyThatReads = (value: number | null): string =>
  [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'read' },
    { process: 1, type: 'ok', f: 'read', value },
  ]
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

export async function compareStartup(builds: readonly Build[], scratch: string, rounds: number): Promise<void> {
  const empty = join(scratch, 'empty.js');
  const path = join(scratch, 'tiny.jsonl');
  writeFileSync(empty, '');
  if (node20 === undefined) console.warn(`skipped: ${noNode20}`);
  const rows = [];
  for (const [version, node] of Object.entries(nodes)) {
    for (const [verdict, value, exitCode] of [['pass', 1, 0] as const, ['violation', null, 1] as const]) {
      writeFileSync(path, historyThatReads(value));
      const commands = [
        [node, empty],
        ...builds.map(({ launcher }) => [node, launcher, 'check', path, '--model', 'register']),
      ];
      const [alone, ...results] = await alternate(
        rounds,
        commands.map((command) => () => measure(command)),
      );
      const aloneMs = medianOf(alone!, ({ wallMs }) => wallMs);
      const ratios = builds.map(({ name }, at) => {
        const ms = medianOf(results[at]!, (result) => (result.exitCode === exitCode ? result.wallMs : Number.NaN));
        return [`${name} / Node`, rounded(ms / aloneMs)];
      });
      rows.push({ Node: version, verdict, 'Node alone, ms': rounded(aloneMs), ...Object.fromEntries(ratios) });
    }
  }
  print('Checking four lines', rows);
}
