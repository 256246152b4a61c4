/** What kept findings add to `faultline campaign`: they run first, and the accepted ones fail no run. */
import { join, resolve } from 'node:path';
import { type AcceptedFinding, isKnownByMessage, readAcceptance } from '../../findings/kept/accepted.ts';
import { type KeptFinding, keptFiles, readKept, requestOfKept } from '../../findings/kept/kept-file.ts';
import { describeKept, labelOfKept } from '../../findings/kept/output.ts';
import type { KeptResult } from '../../findings/kept/result.ts';
import { testAll } from '../../findings/kept/test-all.ts';
import { triage } from '../../findings/kept/triage.ts';
import { LocalReplayer } from '../../findings/replay/local-replayer.ts';
import { writeReport } from '../../report/write-report.ts';
import { summaryIn } from '../../run/jobs/run-unit.ts';
import { checkedIn, promiseNamed, promisesOfChecker } from '../../run/verdict/promises.ts';
import { readVerdictRecord } from '../../store/layout.ts';
import { counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import { isRun, type JobPlan } from '../planning/job-plan.ts';
import { workloadsOfPlans } from '../planning/promised.ts';
import type { KeptInRecord, Sharding } from '../record/record.ts';
import type { CampaignSettings } from '../settings.ts';
import type { FinishedRun } from './finished-run.ts';

interface KeptOptions {
  readonly plans: readonly JobPlan[];
  /** The most runs at a time. */
  readonly jobs: number;
  readonly sharding: Sharding | undefined;
}

export class KeptInCampaign implements AsyncDisposable {
  readonly #settings: CampaignSettings;
  readonly #plans: readonly JobPlan[];
  readonly #findings: readonly KeptFinding[];
  #accepted: readonly AcceptedFinding[];
  readonly #replayer: LocalReplayer;

  /** @throws UsageError if a kept finding or the list of accepted ones cannot be read */
  constructor(settings: CampaignSettings, options: KeptOptions) {
    const { store, kept, terminal } = settings;
    const { plans, jobs, sharding } = options;
    const { accepted, warnings } = readAcceptance(kept.acceptFile);
    for (const line of warnings) terminal.warn(line);
    const findings = (kept.areTested ? keptFiles().map(readKept) : []).filter((finding) =>
      plans.some((plan) => isAbout(finding, plan)),
    );
    this.#settings = settings;
    this.#plans = plans;
    this.#findings = findings.filter((_, at) => sharding?.here.includes((at % sharding.of) + 1) ?? true);
    this.#accepted = accepted.filter((finding) => plans.some((plan) => isAbout(finding, plan)));
    this.#replayer = new LocalReplayer(store, jobs);
  }

  get hasAccepted(): boolean {
    return this.#accepted.length > 0;
  }

  /** Tests the findings of this shard. One that is fixed then explains only its own messages. */
  async test(signal: AbortSignal): Promise<KeptInRecord[]> {
    const { store, request, kept, terminal } = this.#settings;
    const { printJson, log } = terminal;
    if (this.#findings.length === 0) return [];
    if (!printJson) log(`replaying ${counted(this.#findings.length, 'kept finding')}`);
    const results = await testAll(this.#findings, {
      store,
      accepted: this.#accepted,
      signal,
      // An accepted finding hides others like it, until its fix is confirmed. With the bug, that ends at the first recurrence.
      confirms: ({ name }) => this.#accepted.some((one) => one.name === name),
      showsProgress: !printJson,
      environment: request.environment,
      withSettings: kept.withSettings,
      onResult(result) {
        if (printJson) printJson({ kept: true, ...result });
        else log(oneLine(`[kept] ${labelOfKept(result)}  ${describeKept(result)}`));
      },
    });
    const fixed = results.filter(({ state }) => state === 'accepted, but not found').map(({ name }) => name);
    this.#accepted = this.#accepted.filter((finding) => isKnownByMessage(finding) || !fixed.includes(finding.name));
    return Promise.all(results.map((result) => this.#withPromises(result)));
  }

  /** Adds the promises that the result breaks: those of the run that shows it, or else those of the finding's file. */
  async #withPromises(result: KeptResult): Promise<KeptInRecord> {
    const finding = this.#findings.find(({ name }) => name === result.name);
    if (finding === undefined || (result.verdict !== 'violation' && result.state !== 'accepted')) return result;
    const plans = this.#plans.filter(isRun).filter((plan) => isAbout(finding, plan));
    const named = { ...result, system: plans[0]?.system.name ?? result.system };
    const read = result.id === undefined ? undefined : await readVerdictRecord(join(this.#settings.store, result.id));
    const checked = read?.ok ? checkedIn(read.record, 0) : undefined;
    if (checked?.broken?.length || checked?.doubted?.length) return { ...named, checked };
    const checkers = workloadsOfPlans(plans).flatMap((workload) => workload.checkers());
    const broken = ((finding.replay ?? finding.recipe)?.checked.checkers ?? []).flatMap((name) => {
      const checker = checkers.find((one) => one.name === name);
      return checker === undefined ? promiseNamed(name) : promisesOfChecker(checker);
    });
    return { ...named, checked: { guarantees: [], broken, operations: 0 } };
  }

  async triage(run: FinishedRun, signal: AbortSignal): Promise<FinishedRun> {
    const summary = summaryIn(run);
    const accepted = this.#accepted.filter((finding) => isAbout(finding, run.plan));
    if (accepted.length === 0 || summary === undefined) return run;
    const { diagnosis, verdict, dir: directory } = summary;
    if (diagnosis === undefined && verdict !== 'undecided') return run;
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
