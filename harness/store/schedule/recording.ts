import type { Action } from '../../../nemesis/actions/action.ts';
import {
  type Actor,
  type FaultRecorder,
  type Recording,
  record,
  toNanosecond,
} from '../../../nemesis/actions/recording.ts';
import type { RepairGate } from '../../../nemesis/actions/repair-gate.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import { withoutDurations } from '../../../nemesis/fault-length.ts';
import { severalGroups } from '../../../nemesis/faults/targets.ts';
import type { AwaitedElection } from '../../../nemesis/step.ts';
import type { RunPlan } from '../../config/request.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import { durationMs } from '../../support/units.ts';
import { type Sighting, withSightedLeaders } from './action-leaders.ts';
import type { Election, Leadership, Schedule, ScheduledOperation } from './schedule.ts';

export type FinalPhases = Pick<Schedule, 'progressTest' | 'final' | 'stopsAtCrash'>;
const allFinalPhases: FinalPhases = { progressTest: true, final: true };

export interface ScheduleRecordingOptions {
  readonly plan: RunPlan;
  readonly cluster: Cluster;
  /** The leader at the start of the load, if there is one. */
  readonly leader: string | undefined;
  readonly time: Time;
  /** Whether each action gets its `leader`. */
  readonly recordsActionLeaders: boolean;
  /** The phases that follow the load; by default all. */
  readonly after?: FinalPhases | undefined;
  /** The nodes that are not members at the start. */
  readonly spares?: readonly string[] | undefined;
  readonly repairGate?: RepairGate | undefined;
}

/** Records a run as a schedule, from the start of its load. */
export class ScheduleRecording {
  #after: FinalPhases;
  readonly leader: string | undefined;
  readonly #nowMs: () => number;
  readonly #actions: Recording;
  /** By companion; those of the main workload have no name. */
  readonly #operations = new Map<string | undefined, ScheduledOperation[]>();
  #leaders: readonly Leadership[];
  readonly #sightings: Sighting[] | undefined;
  readonly #elections: Election[] = [];
  readonly #beganMs: number;
  readonly #spares: readonly string[];
  #endedMs: number | undefined;
  #ended = false;
  #request: Schedule['request'];

  constructor({
    plan,
    cluster,
    leader,
    time,
    recordsActionLeaders,
    after = allFinalPhases,
    spares = [],
    repairGate,
  }: ScheduleRecordingOptions) {
    this.#spares = spares;
    const beganNs = time.nowNs();
    this.#beganMs = beganNs / nsPerMs;
    this.#request = plan.request;
    this.#after = {
      progressTest: after.progressTest,
      final: after.final,
      ...(after.stopsAtCrash && { stopsAtCrash: true }),
    };
    this.leader = leader;
    this.#nowMs = () => (time.nowNs() - beganNs) / nsPerMs;
    this.#actions = record(cluster, this.#nowMs, repairGate);
    this.#leaders = leader === undefined ? [] : [{ node: leader, atMs: 0, untilMs: 0 }];
    this.#sightings = recordsActionLeaders ? [...this.#leaders] : undefined;
  }

  /** The cluster for whatever is no fault, such as healing. It records all actions and the observed leaders. */
  get cluster(): Cluster {
    return this.#withLeaders(this.#actions.cluster);
  }

  /** See `Recording.changeCount`. */
  get changeCount(): number | undefined {
    return this.#actions.changeCount();
  }

  recorderOf(fault: string): FaultRecorder {
    const clusterOf = (actor: Actor): Cluster => this.#withLeaders(this.#actions.clusterOf({ fault, ...actor }));
    return {
      cluster: clusterOf({}),
      triggeredBy: (firing) => clusterOf({ firing }),
      steps: {
        inStep: (stepNow) => clusterOf({ stepNow }),
        elected: (election, waitedMs) => this.elected(election, waitedMs),
      },
    };
  }

  elected(election: AwaitedElection, waitedMs: number): void {
    // A simulated replay repeats the elections exactly.
    if (this.#sightings === undefined) return;
    const untilMs = toNanosecond(this.#nowMs());
    this.#elections.push({ ...election, atMs: toNanosecond(Math.max(0, untilMs - waitedMs)), untilMs });
  }

  #withLeaders(cluster: Cluster): Cluster {
    return { ...cluster, leader: async () => this.#seen(await cluster.leader(), cluster) };
  }

  #seen(node: string | undefined, cluster: Cluster): string | undefined {
    const last = this.#leaders.at(-1);
    const nowMs = this.#nowMs();
    const now = { atMs: nowMs, untilMs: nowMs };
    this.#sightings?.push(
      { node, ...now },
      ...severalGroups(cluster).map(({ name, leader }) => ({ node: leader, group: name, ...now })),
    );
    if (node === undefined) return node;
    if (node === last?.node) this.#leaders = [...this.#leaders.slice(0, -1), { ...last, untilMs: nowMs }];
    else this.#leaders = [...this.#leaders, { node, atMs: nowMs, untilMs: nowMs }];
    return node;
  }

  operation(client: number, operation: Omit<ScheduledOperation, 'atMs' | 'client'>, companion?: string): void {
    if (!this.#ended) this.#operationsOf(companion).push({ atMs: this.#nowMs(), client, ...operation });
  }

  #operationsOf(companion: string | undefined): ScheduledOperation[] {
    const operations = this.#operations.get(companion) ?? [];
    this.#operations.set(companion, operations);
    return operations;
  }

  /** The same faults, with the request and the operations of a companion. */
  scheduleOf({ request, workload }: RunPlan): Schedule {
    const { nemesis, timeLimit } = this.#request;
    return {
      ...this.schedule,
      request: { ...request, nemesis, timeLimit },
      operations: this.#operationsOf(workload.name),
    };
  }

  /** Records the run time at which all faults had ended. */
  faultsEnded(atMs: number): void {
    this.#endedMs = toNanosecond(atMs - this.#beganMs);
  }

  /** Moves the time limit, at which the load of a replay ends, to this time or to now. */
  loadEnded(atMs = this.#nowMs()): void {
    const { nemesis, timeLimit } = this.#request;
    this.#request = {
      ...this.#request,
      // A duration that does not fit into the time limit is refused.
      nemesis: atMs < durationMs(timeLimit, 'timeLimit') ? withoutDurations(nemesis) : nemesis,
      timeLimit: `${Math.max(1, toNanosecond(atMs))}ms`,
    };
  }

  /** Makes a replay end now too, without the progress test. */
  loadStopped(): void {
    this.loadEnded();
    this.#after = { ...this.#after, progressTest: false };
  }

  /** Stops recording operations. Those after the load are the same in every run. */
  end(): void {
    this.#ended = true;
  }

  get schedule(): Schedule {
    const endedMs = this.#endedMs ?? this.#nowMs();
    // Healing re-adds every member, so those actions need not be replayed.
    const recorded = this.#actions.actions().filter(({ kind, atMs }) => kind !== 'add' || atMs < endedMs);
    const actions = absentFromStart(recorded, this.#spares);
    return {
      version: 2,
      request: this.#request,
      leaders: this.#leaders,
      ...(this.#elections.length > 0 && { elections: this.#elections }),
      ...this.#after,
      endedMs,
      actions: this.#sightings === undefined ? actions : withSightedLeaders(actions, this.#sightings),
      operations: this.#operationsOf(undefined),
    };
  }
}

/** The first removal of a spare node only records that it has never been a member. */
function absentFromStart(actions: readonly Action[], spares: readonly string[]): readonly Action[] {
  const firsts = spares.flatMap((node) => actions.find((one) => one.kind === 'take-out' && one.node === node) ?? []);
  return [...firsts.map((action) => ({ ...action, atMs: 0 })), ...actions.filter((one) => !firsts.includes(one))];
}
