/** What kept findings add to `faultline campaign`: they run first, and the accepted ones fail no run. */
import { resolve } from 'node:path';
import type { FinishedRun } from './dispatch.ts';
import type { Sharding } from '../record/record.ts';
import type { JobPlan } from '../../extensions/web-apps/jobs/jobs.ts';
import { type AcceptedFinding, isKnownByMessage, readAcceptance } from '../../findings/kept/accepted.ts';
import { type KeptFinding, keptFiles, readKept, requestOfKept } from '../../findings/kept/kept-file.ts';
import { describeKept, labelOfKept } from '../../findings/kept/output.ts';
import type { KeptResult } from '../../findings/kept/result.ts';
import { testAll } from '../../findings/kept/test-all.ts';
import { triage } from '../../findings/kept/triage.ts';
import { LocalReplayer } from '../../findings/replay/local-replayer.ts';
import { writeReport } from '../../report/write-report.ts';
import { readVerdictRecord } from '../../store/layout.ts';
import { counted } from '../../support/format.ts';
import { oneLine, printable } from '../../support/terminal.ts';
import { type Args, flag, logToStderr, text, warn } from '../../cli/command.ts';
import { keptSettings } from '../../cli/kept-options.ts';

interface KeptOptions {
  readonly store: string;
  readonly plans: readonly JobPlan[];
  /** The most runs at a time. */
  readonly jobs: number;
  readonly sharding: Sharding | undefined;
}

export class KeptInCampaign implements AsyncDisposable {
  readonly #args: Args;
  readonly #options: KeptOptions;
  readonly #findings: readonly KeptFinding[];
  #accepted: readonly AcceptedFinding[];
  readonly #replayer: LocalReplayer;

  /** @throws UsageError if a kept finding or the list of accepted ones cannot be read */
  constructor(args: Args, options: KeptOptions) {
    const { store, plans, jobs, sharding } = options;
    const { accepted, warnings } = readAcceptance(text(args, 'accept-file'));
    for (const line of warnings) warn(line);
    const findings = (args.kept === false ? [] : keptFiles().map(readKept)).filter((finding) =>
      plans.some((plan) => isAbout(finding, plan)),
    );
    this.#args = args;
    this.#options = options;
    this.#findings = findings.filter((_, at) => sharding?.here.includes((at % sharding.of) + 1) ?? true);
    this.#accepted = accepted.filter((finding) => plans.some((plan) => isAbout(finding, plan)));
    this.#replayer = new LocalReplayer(store, jobs);
  }

  get hasAccepted(): boolean {
    return this.#accepted.length > 0;
  }

  /** Tests the findings of this shard. One that is fixed then explains only its own messages. */
  async test(signal: AbortSignal): Promise<KeptResult[]> {
    const args = this.#args;
    const json = flag(args, 'json');
    if (this.#findings.length === 0) return [];
    if (!json) logToStderr(`replaying ${counted(this.#findings.length, 'kept finding')}`);
    const results = await testAll(this.#findings, {
      store: this.#options.store,
      accepted: this.#accepted,
      signal,
      environment: text(args, 'environment'),
      withSettings: keptSettings(args),
      onResult(result) {
        if (json) process.stdout.write(`${printable(JSON.stringify({ kept: true, ...result }))}\n`);
        else logToStderr(oneLine(`[kept] ${labelOfKept(result)}  ${describeKept(result)}`));
      },
    });
    const fixed = results.filter(({ state }) => state === 'accepted, but not found').map(({ name }) => name);
    this.#accepted = this.#accepted.filter((finding) => isKnownByMessage(finding) || !fixed.includes(finding.name));
    return results;
  }

  async triage(run: FinishedRun, signal: AbortSignal): Promise<FinishedRun> {
    const { plan, result } = run;
    const accepted = this.#accepted.filter((finding) => isAbout(finding, plan));
    if (accepted.length === 0 || result.kind !== 'summary') return run;
    const { diagnosis, verdict } = result.summary;
    if (diagnosis === undefined && verdict !== 'undecided') return run;
    const directory = result.summary.dir;
    const read = await readVerdictRecord(directory);
    if (!read.ok) return run;
    const triaged = await triage({ directory, verdict: read.record }, accepted, { replayer: this.#replayer, signal });
    if (diagnosis === undefined && triaged.accepted.length === 0) return run;
    const shown = triaged.newFinding?.directory ?? directory;
    if (shown !== directory) await writeReport(shown);
    return { ...run, triage: triaged };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#replayer[Symbol.asyncDispose]();
  }
}

/** A system may be renamed, or have a second file. */
function isAbout(finding: KeptFinding, plan: JobPlan): boolean {
  const file = requestOfKept(finding)?.system;
  return finding.system === plan.system.name || (file !== undefined && resolve(file) === resolve(plan.request.system));
}
