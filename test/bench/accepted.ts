/**
 * Keeps each of these bugs of raft-kv from its first failing run in a third of the simulated default campaign. Then it
 * counts the runs that this finding explains: those of the same bug, those of the next bug alone, and those with both bugs
 * that fail only because of the next one.
 *
 *     npx node test/bench/accepted.ts SEED BUG BUG…
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { readCampaigns } from '../../harness/campaign/record/record.ts';
import { type KeptFinding, readKept } from '../../harness/findings/kept/kept-file.ts';
import { triage } from '../../harness/findings/kept/triage.ts';
import { LocalReplayer } from '../../harness/findings/replay/local-replayer.ts';
import { readVerdictRecord } from '../../harness/store/layout.ts';

const [seed = '1', ...bugs] = process.argv.slice(2);
const project = mkdtempSync(join(tmpdir(), 'faultline-accepted-'));
process.on('exit', () => rmSync(project, { recursive: true, force: true }));
const cli = join(import.meta.dirname, '../../harness/cli/faultline.js');
const faultline = (...args: string[]) => execa(process.execPath, [cli, ...args], { cwd: project, reject: false });

/** The directories of the runs with a violation, by their place in the campaign. */
async function failingRuns(...planted: string[]): Promise<Map<number | undefined, string>> {
  const store = join(project, planted.join('+'));
  const flags = `--environment simulated --seed ${seed} --shard 1/3 --no-kept`.split(' ');
  await faultline('campaign', ...flags, '--store', store, ...planted.flatMap((bug) => ['--bug', bug]));
  const [campaign] = await readCampaigns(store);
  const failing = (campaign?.runs ?? []).filter(({ verdict }) => verdict === 'violation');
  return new Map(
    failing.sort((a, b) => (a.place ?? 0) - (b.place ?? 0)).map(({ place, id }) => [place, join(store, id)]),
  );
}

await using replayer = new LocalReplayer(join(project, 'replays'), 2);
const { signal } = new AbortController();

async function acceptedAmong(directories: readonly string[], finding: KeptFinding, isOwn = false): Promise<number> {
  const results = await Promise.all(
    directories.map(async (directory) => {
      const read = await readVerdictRecord(directory);
      if (!read.ok) throw new Error(read.problem);
      const { newFinding } = await triage({ directory, verdict: read.record }, [finding], { replayer, signal });
      if (isOwn && newFinding) console.log(`    new ${newFinding.failures[0]?.kind}: ${newFinding.why}`);
      return newFinding;
    }),
  );
  return results.filter((newFinding) => newFinding === undefined).length;
}

const runs = new Map<string, Awaited<ReturnType<typeof failingRuns>>>();
for (const bug of bugs) runs.set(bug, await failingRuns(bug));
const totals: Record<string, { runs: number; accepted: number }> = {};
for (const [at, bug] of bugs.entries()) {
  const next = bugs[(at + 1) % bugs.length] ?? bug;
  const own = runs.get(bug) ?? new Map();
  const other = runs.get(next) ?? new Map();
  const [first] = own.values();
  const kept = first && (await faultline('keep', first, '--name', bug, '--shrink-time', '1m'));
  if (kept?.exitCode !== 0) {
    console.log(`${bug}: not kept ${kept?.stderr ?? ''}`);
    continue;
  }
  const finding = readKept(join(project, 'faultline-findings', `${bug}.yaml`));
  console.log(`${bug} shows as ${finding.kinds.join(', ')}, and needs [${finding.needs}]; the second is ${next}`);
  const both = [...(await failingRuns(bug, next))].filter(([place]) => other.has(place) && !own.has(place));
  const groups = {
    first: [...own.values()],
    second: [...other.values()],
    both: both.map(([, directory]) => directory),
  };
  for (const [name, directories] of Object.entries(groups)) {
    const accepted = await acceptedAmong(directories, finding, name === 'first');
    console.log(`  ${name}: ${accepted} of ${directories.length} accepted`);
    const total = totals[name] ?? { runs: 0, accepted: 0 };
    totals[name] = { runs: total.runs + directories.length, accepted: total.accepted + accepted };
  }
}
console.log(totals);
