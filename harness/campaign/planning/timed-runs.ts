import { walkIn } from '../../../nemesis/fault-list.ts';
import { monotonicMs } from '../../support/host.ts';
import type { PlannedCampaign, PlannedRun } from '../plan.ts';
import { type CampaignRecord, type Sharding, withPlannedByShard } from '../record/record.ts';
import type { Checkpoint } from '../resume/checkpoint.ts';
import { maxCampaignRuns } from './campaign-file.ts';

/** Hands out the runs of `--for` until its time is over. The time before a `--resume` counts. */
export class TimedRuns {
  readonly #source: Iterator<PlannedRun, undefined>;
  readonly #sharding: Sharding | undefined;
  /** The runs taken from the source so far. */
  readonly #runs: PlannedRun[] = [];
  /** Without these, the campaign cannot pass. Includes the first run. */
  readonly #required: readonly PlannedRun[];
  /** The index of the last run that was finished before a `--resume`, or 0. */
  readonly #lastFinished: number;
  readonly #durationMs: number;
  readonly #nowMs: () => number;
  #started = 0;
  #startMs: number | undefined;

  /** @throws UsageError if the campaign cannot go on */
  constructor(
    campaign: PlannedCampaign,
    durationMs: number,
    checkpoint: Pick<Checkpoint, 'earlier' | 'earlierMs'>,
    nowMs = monotonicMs,
  ) {
    const { sharding } = campaign;
    this.#source = campaign.endless();
    // Shards with another count, or without `--for`, divide the runs differently, and must not be merged with these.
    this.#sharding = sharding && { ...sharding, plan: `${sharding.plan}-timed-${sharding.of}` };
    this.#durationMs = durationMs - checkpoint.earlierMs;
    this.#nowMs = nowMs;
    this.#lastFinished = [...checkpoint.earlier.values()].reduce<number>(
      (last, result) => Math.max(last, (result as { readonly place?: number }).place ?? 0),
      0,
    );
    this.#required = this.#takeRequired(campaign.requiredPlaces());
  }

  readonly leftMs = (): number => {
    this.#startMs ??= this.#nowMs();
    return this.#durationMs - (this.#nowMs() - this.#startMs);
  };

  /** The run that is to start next, if there is still time. */
  next(): PlannedRun | undefined {
    // A result from before a `--resume` may be a violation, so all of them are collected, however late it is.
    const isDue = this.leftMs() > 0 || this.#started <= this.#lastFinished;
    if (!isDue || this.#started === maxCampaignRuns) return undefined;
    return this.#runs[this.#started] ?? this.#take();
  }

  /** Counts the next run as started. Returns false if the time has run out while it waited. */
  admit(): boolean {
    if (this.next() === undefined) return false;
    this.#started++;
    return true;
  }

  /** The runs that must have a result once the campaign has ended. If time is left, it was cut short. */
  expectedAtEnd(): PlannedRun[] {
    return this.#withRequired(this.#started + (this.next() === undefined ? 0 : 1));
  }

  /** The fields of the campaign's record that follow from the expected runs; by default, those known so far. */
  recordFields(
    expected: readonly PlannedRun[] = this.#withRequired(this.#started),
  ): Pick<CampaignRecord, 'planned' | 'required' | 'sharding'> {
    const sharding = this.#sharding;
    const planned = expected.length;
    const isExpected = new Set(expected);
    const required = this.#required.filter((run) => isExpected.has(run));
    return {
      planned,
      required: required.map((run) => ({ place: run.place, name: nameOf(run) })),
      ...(sharding && {
        sharding: withPlannedByShard(sharding, (at) => (sharding.here.includes(at + 1) ? planned : 1)),
      }),
    };
  }

  #withRequired(count: number): PlannedRun[] {
    return [...new Set([...this.#runs.slice(0, count), ...this.#required])];
  }

  #takeRequired(places: readonly number[]): PlannedRun[] {
    const lastPlace = places.at(-1) ?? 0;
    let run = this.#take();
    while (run !== undefined && run.place < lastPlace) run = this.#take();
    const required = new Set(places);
    return this.#runs.filter(({ place }, at) => at === 0 || required.has(place));
  }

  #take(): PlannedRun | undefined {
    const run = this.#source.next().value;
    if (run !== undefined) this.#runs.push(run);
    return run;
  }
}

const nameOf = ({ plan, place }: PlannedRun): string =>
  `${plan.system.name} ${plan.workload.name} ${walkIn(plan.nemesis) ?? plan.nemesis} (run ${place + 1})`;
