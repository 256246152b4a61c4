import { walkIn } from '../../../nemesis/fault-list.ts';
import type { RunUnit } from '../../run/jobs/run-unit.ts';
import type { PlannedCampaign, PlannedRun } from '../plan.ts';
import { type CampaignRecord, type Sharding, withPlannedByShard } from '../record/record.ts';
import type { Checkpoint } from '../resume/checkpoint.ts';
import { maxCampaignRuns } from './campaign-file.ts';
import { isRun } from './job-plan.ts';

/** More than the runs without faults, of which all may be skipped. */
const maxMisfits = 20;
/** No run of a search is worth its start with less time. */
const minRunMs = 10_000;

/** A run that starts now, and what its unit needs. */
export interface AdmittedRun extends PlannedRun {
  readonly unit: Pick<RunUnit, 'place' | 'loadWithinMs'>;
}

/**
 * Hands out the runs of a campaign until its time is over. A search skips those that would end too late, unless a pass
 * needs them. Any other campaign has the runs that the user asked for, so it lets the last ones finish.
 */
export class TimedRuns {
  readonly #source: Iterator<PlannedRun, undefined>;
  readonly #steering: PlannedCampaign['steering'];
  readonly #sharding: Sharding | undefined;
  readonly #leftMs: () => number;
  /** Taken from the source, and neither started nor skipped yet. */
  readonly #waiting: PlannedRun[] = [];
  readonly #started: PlannedRun[] = [];
  /** Without these, the campaign cannot pass. Never empty. */
  readonly #required: readonly PlannedRun[];
  /** The places that are due however late it is. A result from before a `--resume` may be a violation. */
  readonly #due: Set<number>;
  readonly #finished: ReadonlySet<number>;

  /** @throws UsageError if the campaign cannot go on */
  constructor(campaign: PlannedCampaign, leftMs: () => number, { earlier }: Pick<Checkpoint, 'earlier'>) {
    const { sharding } = campaign;
    this.#source = campaign.endless();
    this.#steering = campaign.steering;
    this.#leftMs = leftMs;
    // Shards with another count, or with a fixed list of runs, divide the runs differently, and must not be merged with these.
    this.#sharding = sharding && { ...sharding, plan: `${sharding.plan}-timed-${sharding.of}` };
    this.#required = this.#takeRequired(campaign.requiredPlaces());
    const finished = [...earlier.values()].flatMap((result) => (result as { readonly place?: number }).place ?? []);
    this.#finished = new Set(finished);
    const needed = this.#required.filter(({ drawn }, at) => at === 0 || drawn !== undefined);
    this.#due = new Set([...needed.map(({ place }) => place), ...finished]);
  }

  /** The run that would start now, if any. */
  next(): PlannedRun | undefined {
    for (let misfits = 1; this.#started.length < maxCampaignRuns; misfits++) {
      // Each run of a shard costs the planning of one for every shard.
      if (this.#steering !== undefined && this.#due.size === 0 && this.#leftMs() < minRunMs) return undefined;
      const run = this.#waiting[0] ?? this.#take();
      if (run === undefined || this.#due.has(run.place) || this.#fits(run)) return run;
      // On a slow system, a run of another kind may still fit where a walk does not.
      const isOver = this.#steering === undefined || misfits > maxMisfits;
      if (isOver && this.#due.size === 0) return undefined;
      this.#waiting.shift();
      for (const place of this.#due) if (place < run.place) this.#due.delete(place);
    }
    return undefined;
  }

  /** Counts the next run as started. Undefined if the time has run out while it waited. */
  admit(): AdmittedRun | undefined {
    const run = this.next();
    if (run === undefined) return undefined;
    const fits = this.#fits(run);
    this.#waiting.shift();
    this.#due.delete(run.place);
    this.#started.push(run);
    const { place, drawn, plan } = run;
    if (this.#steering === undefined || drawn === undefined || !isRun(plan)) return { ...run, unit: { place } };
    const leftMs = fits ? this.#leftMs() : Infinity;
    // Its result is in the checkpoint.
    const steered = this.#finished.has(place) ? { drawn, plan } : this.#steering.steer({ drawn, plan }, leftMs);
    const loadWithinMs = Math.min(Number.MAX_SAFE_INTEGER, this.#steering.loadWithinMs(steered.plan, leftMs));
    return { ...run, ...steered, unit: { place, loadWithinMs } };
  }

  /** The runs that must have a result once the campaign has ended. If time is left, it was cut short. */
  expectedAtEnd(wasInterrupted: boolean): PlannedRun[] {
    const next = wasInterrupted ? this.next() : undefined;
    return [...new Set([...this.#started, ...(next ? [next] : []), ...this.#required])];
  }

  /** The fields of the campaign's record that follow from the expected runs; by default, those known so far. */
  recordFields(
    expected: readonly PlannedRun[] = this.expectedAtEnd(false),
  ): Pick<CampaignRecord, 'planned' | 'required' | 'sharding'> {
    const sharding = this.#sharding;
    const planned = expected.length;
    const places = new Set(expected.map(({ place }) => place));
    const required = this.#required.filter(({ place }) => places.has(place));
    return {
      planned,
      required: required.map((run) => ({ place: run.place, name: nameOf(run) })),
      ...(sharding && {
        sharding: withPlannedByShard(sharding, (at) => (sharding.here.includes(at + 1) ? planned : 1)),
      }),
    };
  }

  #fits({ drawn, plan }: PlannedRun): boolean {
    if (this.#steering === undefined || drawn === undefined || !isRun(plan)) return this.#leftMs() > 0;
    return this.#steering.fits({ drawn, plan }, this.#leftMs());
  }

  /** A shard that has none of the required places must still execute its first run. */
  #takeRequired(places: readonly number[]): PlannedRun[] {
    const lastPlace = places.at(-1) ?? 0;
    let run = this.#take();
    while (run !== undefined && run.place < lastPlace) run = this.#take();
    const required = new Set(places);
    return places.length === 0 ? this.#waiting.slice(0, 1) : this.#waiting.filter(({ place }) => required.has(place));
  }

  #take(): PlannedRun | undefined {
    const run = this.#source.next().value;
    if (run !== undefined) this.#waiting.push(run);
    return run;
  }
}

const nameOf = ({ plan, place }: PlannedRun): string =>
  `${plan.system.name} ${plan.request.workload} ${walkIn(plan.nemesis) ?? plan.nemesis} (run ${place + 1})`;
