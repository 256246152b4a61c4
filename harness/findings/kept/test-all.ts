import { availableParallelism } from 'node:os';
import { outlivesRun } from '../../environments/catalogue.ts';
import { sharesNothing } from '../../run/jobs/pacing.ts';
import { LiveStatus } from '../../support/live-status.ts';
import { oneLine } from '../../support/terminal.ts';
import { LocalReplayer } from '../replay/local-replayer.ts';
import { type KeptFinding, requestOfKept } from './kept-file.ts';
import { KeptTester, type KeptTesterOptions } from './kept-tester.ts';
import type { KeptResult } from './result.ts';

interface TestAllOptions extends Omit<KeptTesterOptions, 'replayer'> {
  /** The number of findings that are tested at once. */
  readonly jobs?: number | undefined;
  /** Replaces the environment of each finding. */
  readonly environment?: string | undefined;
  /** Shows the progress and the time left on standard error. */
  readonly showsProgress?: boolean;
  readonly onResult?: (result: KeptResult) => void;
}

const maxDefaultJobs = 4;

/** The replays of one finding never overlap, like those that measured its rate. The results are in the given order. */
export async function testAll(findings: readonly KeptFinding[], options: TestAllOptions): Promise<KeptResult[]> {
  const { environment, onResult } = options;
  const requests = findings
    .flatMap((finding) => requestOfKept(finding) ?? [])
    .map((request) => ({ ...request, ...(environment && { environment }) }));
  const mayOverlap = requests.every(sharesNothing);
  const { jobs: wanted = mayOverlap ? Math.min(maxDefaultJobs, availableParallelism()) : 1 } = options;
  const isExclusive = requests.some((request) => outlivesRun(request.environment));
  const jobs = isExclusive ? 1 : Math.max(1, Math.floor(wanted));
  await using replayer = new LocalReplayer(options.store, jobs);
  const tester = new KeptTester({ ...options, replayer });
  const waiting = findings.entries();
  const results: KeptResult[] = [];
  function status(): string {
    const finished =
      findings.length > 1 ? [`${results.filter(Boolean).length} of ${findings.length} findings done`] : [];
    return oneLine([...finished, ...tester.status].join('; '));
  }
  using line = options.showsProgress ? new LiveStatus(status) : undefined;
  async function work(): Promise<void> {
    for (const [at, finding] of waiting) {
      const result = await tester.test(finding);
      results[at] = result;
      line?.clear();
      onResult?.(result);
    }
  }
  await Promise.all(Array.from({ length: Math.min(jobs, findings.length) }, work));
  return results;
}
