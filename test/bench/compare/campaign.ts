/** The default campaign as a user starts it, beside other builds. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { CampaignRecord } from '../../../harness/campaign/record/record.ts';
import type { RunRecord } from '../../../harness/store/run-record.ts';
import { totalOf } from '../../../harness/store/stored-runs.ts';
import { print } from '../print.ts';
import type { Build } from './builds.ts';
import { startCpuProfile } from './cpu-profile.ts';
import { rounded } from './measure.ts';

interface CampaignComparison {
  readonly builds: readonly Build[];
  readonly scratch: string;
  readonly small: boolean;
  readonly environments: readonly string[];
  readonly from: readonly ('clone' | 'package')[];
}

export async function compareCampaign({ builds, scratch, small, environments, from }: CampaignComparison) {
  for (const environment of environments) {
    const columns = new Map<string, Record<string, number>>();
    for (const origin of from)
      for (const { name, launcher, cloneLauncher } of builds) {
        const command = [origin === 'clone' ? cloneLauncher : launcher, 'campaign', '--seed', '1'];
        command.push('--environment', environment);
        const store = join(scratch, `campaign-${environment}-${origin}-${name}`);
        // Fills the caches and builds the image, with one short run.
        await execa(process.execPath, [...command, '--workload', 'set', '--for', '1s', '--store', `${store}-first`], {
          reject: false,
        });
        columns.set(`${name}, ${origin}`, await profile([...command, ...(small ? ['--for', '30s'] : [])], store));
      }
    const [first = {}] = columns.values();
    const rows = Object.keys(first).map((figure) => ({
      figure,
      ...Object.fromEntries([...columns].map(([name, figures]) => [name, rounded(figures[figure] ?? 0)])),
    }));
    print(`The default campaign in the environment ${environment}, once. Times are in seconds`, rows);
  }
}

async function profile(command: readonly string[], store: string): Promise<Record<string, number>> {
  const stopProfile = startCpuProfile();
  const { durationMs, exitCode } = await execa(process.execPath, [...command, '--store', store], { reject: false });
  const cpu = stopProfile();
  const read = <Content>(pattern: string): Content[] =>
    globSync(pattern, { cwd: store }).map((path) => JSON.parse(readFileSync(join(store, path), 'utf8')));
  const entries = read<CampaignRecord>('campaigns/*/campaign.json').flatMap(({ runs }) => runs);
  const runs = read<RunRecord>('*/*T*/run.json');
  const secondsIn = (names: readonly string[]): number =>
    sum(
      runs
        .flatMap(({ phases }) => phases.filter(({ name }) => names.includes(name)))
        .map(({ startNs, endNs }) => ((endNs ?? startNs) - startNs) / 1e9),
    );
  const phases = {
    'runs: start': secondsIn(['start', 'ready']),
    'runs: load': secondsIn(['load']),
    'runs: recovery and final operations': secondsIn(['recover', 'final']),
    'runs: stop': secondsIn(['stop']),
  };
  return {
    'exit code': exitCode ?? Number.NaN,
    'passed runs': entries.filter(({ verdict }) => verdict === 'pass').length,
    'repeated runs': entries.filter(({ firstAttempt }) => firstAttempt !== undefined).length,
    'successful operations': sum(runs.map((run) => totalOf(run).ok)),
    'wall time': durationMs / 1000,
    ...Object.fromEntries(Object.entries(cpu).map(([kind, seconds]) => [`CPU: ${kind}`, seconds])),
    ...phases,
    'runs: loading, check and report': sum(entries.map(({ wallMs = 0 }) => wallMs / 1000)) - sum(Object.values(phases)),
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
