/**
 * Prints the diagnosis of each client-visible planted bug, using the first seed that catches it in simulation. "!" marks
 * a diagnosis that does not name the fault that the bug needs. All bugs take three minutes on one core.
 *
 *     npx node test/harness/diagnosis/planted-bugs.ts [BUG…]
 */
import { requestForBug } from '../../../harness/campaign/scorecard/bug-request.ts';
import { simulatedRun } from '../../../harness/campaign/simulate/one-run.ts';
import { evidenceOf } from '../../../harness/run/verdict/finding-kinds.ts';
import type { VerdictRecord } from '../../../harness/store/run-record.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import type { PlantedBug } from '../../../system-under-test/contract/planted-bug.ts';

const maxSeeds = 100;

/** For runs with several faults: the one that the bug needs. */
const needed: Readonly<Record<string, string>> = { 'truncate-on-every-append': 'link' };

/** How a sentence refers to each fault. A scenario appears by name, in parentheses. */
const faultPatterns: Readonly<Record<string, RegExp>> = {
  kill: /killed|restarted/,
  partition: /partitioned|reconnected|were cut|able to (send|receive)/,
  link: /links/,
  clock: /clock/,
  'slow-disk': /disk/,
  'client-pause': /clients .*(paused|resumed)/,
  membership: /replaced|out of the cluster|membership commands/,
  none: /no fault/,
};

interface Row {
  readonly headline: string;
  readonly sentence: string;
  /** Whether the sentence names the fault that the bug needs, or no fault if it needs none. */
  readonly isNamed: boolean;
}

async function rowOf(system: string, bug: PlantedBug): Promise<Row> {
  const request = requestForBug(system, bug, 'simulated');
  for (let seed = 1; seed <= maxSeeds; seed++) {
    const { verdict } = await simulatedRun({ ...request, seed });
    if (isCaught(verdict)) return describeBug(bug, verdict);
  }
  throw new Error(`${bug.name} was not caught with ${maxSeeds} seeds`);
}

const isCaught = ({ findings }: VerdictRecord): boolean =>
  findings.some(({ checker, verdict }) => verdict === 'violation' && evidenceOf(checker) === 'history');

function describeBug(bug: PlantedBug, { diagnosis }: VerdictRecord): Row {
  const { headline = 'nothing', sentence = '' } = diagnosis ?? {};
  const faults = needed[bug.name] ?? bug.caughtBy.nemesis;
  // A fault that had already ended is mentioned as context, not as a cause.
  const [named = ''] = sentence.split('; the last ended ');
  const isNamed = faults.split(',').some((fault) => {
    const [name = fault] = fault.split(':');
    return faultPatterns[name]?.test(named) ?? named.includes(`(${name})`);
  });
  return { headline, sentence, isNamed };
}

const names = process.argv.slice(2);
const rows: Row[] = [];
const planted = Object.values(systems).flatMap(({ name, bugs }) => bugs.map((bug) => [name, bug] as const));
for (const [system, bug] of planted) {
  if (bug.shownBy !== 'history' || (names.length > 0 && !names.includes(bug.name))) continue;
  const row = await rowOf(system, bug);
  rows.push(row);
  process.stdout.write(`${row.isNamed ? ' ' : '!'} ${system} ${bug.name}: ${row.headline}. ${row.sentence}\n`);
}
const named = rows.filter(({ isNamed }) => isNamed).length;
process.stdout.write(
  `${named} of ${rows.length} diagnoses name the fault that the bug needs, or none if it needs none.\n`,
);
