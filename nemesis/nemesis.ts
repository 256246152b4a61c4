/**
 * Runs a fault schedule against a cluster, collects evidence that each fault took effect, and leaves no fault behind,
 * whether the run completes, is aborted, or a fault throws.
 *
 * First each fault runs alone until the workload has overlapped with it. Then the exclusive faults run, and then all
 * others concurrently, each on its own track. A fault that still lacks evidence is then repeated alone.
 *
 * A fault with a trigger is armed throughout. Time and randomness come from the caller.
 */

import type { FaultRecorder } from './actions/recording.ts';
import type { RepairGate } from './actions/repair-gate.ts';
import { waitForLine } from './actions/wait-for-line.ts';
import type { Cluster, DiskUse, Miss, NodeName } from './cluster.ts';
import { confirmHit, missed, missedLeader, refutedBy, startObserving, unlessBypassed } from './confirm-hit.ts';
import { defined } from './defined.ts';
import { type Evidence, type Fault, type Json, type Stage, type Time, unproven } from './fault.ts';
import { diskUsers, nodesOfTarget, susceptibleNodes } from './faults/disk-users.ts';
import { severalGroups } from './faults/targets.ts';
import { type HealResult, healAll } from './heal-all.ts';
import type { Journal } from './journal.ts';
import { isOwnFault } from './parse-nemesis.ts';
import { hasQuorum, type Loss, lossOf } from './quorum.ts';
import { between, pick, type RandomSource, stream } from './random.ts';
import { reachGoal } from './reach-goal.ts';
import type { Turn } from './schedule.ts';
import { type Draw, shuffledChoices } from './shuffled-choices.ts';
import { Timeline } from './timeline.ts';
import { type Firing, type Logs, missedTriggerNote, notedTrigger, type Trigger } from './trigger.ts';

export interface NemesisOptions {
  readonly cluster: Cluster;
  /** All are possible on this cluster; `choose` in parse-nemesis.ts ensures that. */
  readonly faults: readonly Fault[];
  readonly schedule: readonly Turn[];
  readonly time: Time;
  readonly random: RandomSource;
  /**
   * Records an `info` event of process `nemesis` in the history. Each injection has four: `<fault>-start` with
   * `{target}` before injecting and with `{target, evidence}` afterwards, and likewise `<fault>-stop`.
   */
  note(f: string, value: Json): void;
  /**
   * Starts watching the workload. The returned function reports whether enough operations have since started and
   * succeeded. Behind several roles, failures count too, unless the caller needs `successes`.
   */
  watchLoad?(needs?: 'successes'): () => boolean;
  /** The same for further workloads in the cluster. A fault waits for them only briefly, and not before a walk. */
  readonly watchCompanions?: (() => () => boolean) | undefined;
  /** Counts the writes that have succeeded so far. */
  acknowledgedWrites?(): number;
  /** Whether the system still has the nodes that it needs, so that only successes show the fault to be exercised. */
  mustServe?(loss: Loss): boolean;
  /** Multiplies the rate of operations for a time; 0 stops them. Absent if the rate must stay as it is. */
  readonly varyLoad?: ((factor: number, forMs: number) => void) | undefined;
  /** A node reported being the leader before the faults began. */
  readonly hadLeader?: boolean;
  /** See `FaultSettings`. */
  readonly failoverMs?: number | undefined;
  /** How many times as fast as `time` the nodes' clocks run. */
  readonly speed?: number | undefined;
  /** Waits until all nodes are back, so that the next solo turn does not take a second one away. */
  readonly untilReady?: (() => Promise<unknown>) | undefined;
  /** Waits after a healing until `isServed`. If that takes too long, it ends all faults. */
  readonly untilServed?: Stage['untilServed'];
  /** The same, until each replica has applied what any has applied so far. */
  readonly untilCaughtUp?: Stage['untilCaughtUp'];
  /** That of `cluster`, if the system has a `repair`. */
  readonly repairGate?: RepairGate | undefined;
  /** Repeats the faults that lack evidence after the schedule. */
  readonly makeUp?: MakeUp | undefined;
  /** Waits for a node whose disk has space again, and resolves to true if it stays unready. */
  readonly needsRestart?: Stage['needsRestart'];
  /** How far the solo phase, and the wait for a fault's goal, may extend the schedule. */
  readonly maxExtensionMs?: number;
  /** Called after the solo phase with the time by which the schedule is extended, and again whenever that changes. */
  onExtension?(extensionMs: number): void;
  /** Aborts the nemesis: active faults are healed and no more are injected. */
  readonly signal: AbortSignal;
  readonly journal?: Journal | undefined;
  /** Required if a fault has a trigger. */
  readonly logs?: Logs | undefined;
  /** Absent if the actions are not recorded. */
  recorderOf?(fault: string): FaultRecorder;
}

interface MakeUp {
  /** For all faults together. */
  readonly maxMs: number;
  /** Whether too few operations have succeeded during all injections of the fault so far. */
  lacksLoad(fault: string): boolean;
  /** Called before each repetition. The result is disposed after it. */
  begin(fault: string, leftMs: number): Disposable | undefined;
}

export interface Injection {
  /** In the nemesis's time: when the injection started, when its hold ended, and when it was healed. */
  readonly startedAtMs: number;
  readonly endedAtMs: number;
  readonly healedAtMs: number;
  readonly target: Json;
  readonly inject: Evidence;
  readonly heal: Evidence;
}

export interface FaultReport {
  readonly name: string;
  readonly injections: number;
  readonly proven: number;
  /** Injections whose effect could not be measured. They count neither way. */
  readonly unmeasurable: number;
  /**
   * Turns without an injection, because there was no target (all nodes down, for example) or the run was interrupted.
   */
  readonly skipped: number;
  /** Proven at least once, and in most of the injections that could be measured. */
  readonly faultProven: boolean;
  readonly evidence: readonly Injection[];
}

export interface NemesisReport {
  readonly faults: readonly FaultReport[];
  /** Every scheduled kind of fault is proven; vacuously so when none was scheduled. */
  readonly faultProven: boolean;
  /** In the nemesis's time: when all faults had ended and the final heal started. */
  readonly endedAtMs: number;
  readonly healing: HealResult;
  /** For a replay, which has no `faults`: the kinds of action that did not hit the system. */
  readonly misses?: ReadonlyMap<string, Miss>;
}

/** The fraction of a turn for which the fault is held after its injection has been verified. */
const minHoldFraction = 0.6;
/** Before a walk, the short solo turn is a fault's only chance to be seen hitting the system. */
const onlyProofTimeoutMs = 2000;
const maxSoloAttempts = 3;
/** Between a heal and the next injection of the solo phase, in which each fault runs alone (see schedule.ts). */
const restMs = 50;
/** In the solo phase, a fault is held at most this much longer, until the workload has overlapped with it. */
const overlapTimeoutMs = 5000;
/**
 * The same before a walk, for a fault's first turn. Some systems need a failure detector's timeout and an election to
 * continue without a follower, so short turns would all fail, however often they were repeated. If the time of a failover is known,
 * a first turn waits for three, also without a walk.
 */
const slowOverlapTimeoutMs = 20_000;
const companionOverlapMs = 1500;
const overlapPollMs = 50;
/** A turn without a target retries at this interval until it ends. */
const targetRetryMs = 100;
/**
 * A heal that had no effect (on a paused node, for example) is retried at this interval, for longer than a pause lasts.
 */
const healRetryMs = 250;
const healTimeoutMs = 6000;

export async function runFaults(options: NemesisOptions): Promise<NemesisReport> {
  const { cluster, faults, schedule, time, random, maxExtensionMs = 0 } = options;
  const startMs = time.nowMs();
  const timeline = new Timeline(startMs + endOf(schedule), maxExtensionMs, options.onExtension);
  const seed = Math.floor(random() * 2 ** 32);
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const walk = faults.some(({ drives }) => drives !== undefined) ? { isServiceLost: false } : undefined;
  const tracks = new Map(
    faults.map((fault): [string, FaultTrack] => {
      const random = stream(seed, `victims of ${fault.name}`);
      const recorder = options.recorderOf?.(fault.name);
      const context = {
        ...options,
        ...recorder,
        signal,
        random,
        draw: shuffledChoices(random),
        startMs,
        timeline,
        walk,
      };
      return [fault.name, { fault, context, evidence: [], skipped: 0, isExercised: false }];
    }),
  );
  // A turn that throws (in `note`, for example) aborts all others. All must finish before the final heal.
  const errors: unknown[] = [];
  const take = async (turns: readonly Turn[]): Promise<void> => {
    try {
      for (const turn of withFollowing(turns, signal)) {
        const track = defined(tracks.get(turn.fault), 'each fault has a track');
        if (signal.aborted || isRuledOut(track, turn)) track.skipped++;
        else if (track.fault.trigger !== undefined) await runTriggered(track, track.fault.trigger, turn);
        else await (turn.solo ? runSoloTurns : takeTurn)(track, { ...turn, atMs: turn.atMs + timeline.lateMs });
      }
    } catch (error) {
      errors.push(error);
      failed.abort();
    }
  };
  const isTriggered = ({ fault }: Turn): boolean =>
    defined(tracks.get(fault), 'each fault has a track').fault.trigger !== undefined;
  const triggered = schedule.filter(isTriggered).map((turn) => take([turn]));
  const soloTurns = schedule.filter(({ solo }) => solo);
  await take(soloTurns);
  // If the solo phase ends late, shift the remaining turns, so that they do not all start at once.
  timeline.postpone(time.nowMs() - startMs - endOf(soloTurns));
  const free = schedule.filter((turn) => !turn.solo && !isTriggered(turn));
  const isExclusive = ({ fault }: Turn): boolean =>
    defined(tracks.get(fault), 'each fault has a track').fault.timing.exclusive === true;
  await take(free.filter(isExclusive));
  const mixed = free.filter((turn) => !isExclusive(turn));
  const timed = [...Map.groupBy(mixed, ({ fault }) => fault).values()].map((turns) => take(turns));
  await Promise.all([...timed, ...triggered]);
  if (options.makeUp !== undefined)
    await makeUpForMissingEvidence([...tracks.values()], options.makeUp).catch((error: unknown) => errors.push(error));
  const endedAtMs = time.nowMs();
  const healing: HealResult =
    faults.length > 0 ? await healAll(cluster, [...tracks.keys()]) : { healed: true, errors: [] };
  if (errors.length > 0) throw errors[0];
  const reports = [...tracks.values()].map(reportOfTrack);
  return { faults: reports, faultProven: reports.every((report) => report.faultProven), endedAtMs, healing };
}

const maxMakeUpRounds = 3;

/** Gives each such fault further solo turns, in which it is held for its share of the time that is left. */
async function makeUpForMissingEvidence(tracks: readonly FaultTrack[], makeUp: MakeUp): Promise<void> {
  const context = tracks[0]?.context;
  if (context === undefined) return;
  const { time, signal, timeline, untilReady, startMs } = context;
  const untilMs = time.nowMs() + makeUp.maxMs;
  timeline.allowUntil(untilMs);
  let lacking = tracks;
  for (let round = 0; round < maxMakeUpRounds && !signal.aborted; round++) {
    lacking = lacking.filter((track) => lacksEvidence(track, makeUp, round));
    for (const [at, track] of lacking.entries()) {
      await untilReady?.();
      const leftMs = untilMs - time.nowMs();
      if (signal.aborted || leftMs <= 0) return;
      using _ = makeUp.begin(track.fault.name, leftMs);
      // A later round may choose another target, so some time is left for it.
      track.overlapMs = leftMs / (lacking.length - at + Number(round < maxMakeUpRounds - 1));
      const { name: fault, timing } = track.fault;
      const forMs = timing.rigid ? timing.holdMs[0] : Math.min(track.overlapMs, timing.holdMs[1]);
      await takeTurn(track, { fault, atMs: time.nowMs() - startMs, forMs, solo: true });
    }
  }
}

/** False where another turn would not help, and for the faults that decide their own times. */
function lacksEvidence(track: FaultTrack, { lacksLoad }: MakeUp, round: number): boolean {
  const { name, trigger, goal, timing } = track.fault;
  if ((trigger ?? goal ?? timing.exclusive) !== undefined || lacksLeader(track)) return false;
  const { faultProven, proven, evidence } = reportOfFault(name, track.evidence);
  if (faultProven) return !track.isExercised && lacksLoad(name);
  const misses = proven > 0 ? [] : evidence.flatMap(({ inject }) => inject.miss?.kind ?? []);
  return misses.length === 0 || (round === 0 && misses.every((kind) => kind === 'unconfirmed'));
}

/** A fault that found nothing to act on when it was alone could not be proven during a walk either. */
const isRuledOut = ({ context, isInapplicable }: FaultTrack, { solo }: Turn): boolean =>
  !solo && isInapplicable === true && context.walk !== undefined;

/** The end time of the last turn. */
const endOf = (turns: readonly Turn[]): number =>
  turns.reduce((end, { atMs, forMs, following }) => Math.max(end, following?.untilMs ?? atMs + forMs), 0);

function* withFollowing(turns: readonly Turn[], signal: AbortSignal): Generator<Turn, void> {
  for (const turn of turns) {
    yield turn;
    for (const next of turn.following?.turns ?? []) {
      if (signal.aborted) break;
      yield next;
    }
  }
}

interface TrackContext extends NemesisOptions, Partial<Omit<FaultRecorder, 'cluster'>> {
  readonly draw: Draw;
  readonly startMs: number;
  readonly timeline: Timeline;
  /** In a run with a walk. Once all solo turns of a fault were without service, the others do not delay the walk. */
  readonly walk: { isServiceLost: boolean } | undefined;
}

/** One fault and its injections so far. */
interface FaultTrack {
  readonly fault: Fault;
  readonly context: TrackContext;
  readonly evidence: Injection[];
  skipped: number;
  /** The fault took effect on its own, and enough operations overlapped with it. */
  isExercised: boolean;
  hasSeenLeader?: true;
  /** The end of the gap after an injection that was prolonged or delayed. Turns that were due earlier are dropped. */
  restUntilMs?: number;
  /** Its solo turns found nothing to act on. */
  isInapplicable?: boolean;
  /** Replaces the usual wait for operations to overlap with a solo turn. */
  overlapMs?: number;
  /** See `TargetingContext`. */
  susceptible?: readonly NodeName[];
}

async function takeTurn(track: FaultTrack, { atMs, forMs, solo }: Turn): Promise<void> {
  const { fault, context } = track;
  const dueMs = context.startMs + atMs;
  if (dueMs < (track.restUntilMs ?? -Infinity)) return;
  // Solo turns wait for each other, and keep their full duration if they start late. So do exclusive turns, unless
  // more than half of their time has passed.
  const waits = solo || (fault.timing.exclusive === true && context.time.nowMs() < dueMs + forMs / 2);
  let fromMs = waits ? Math.max(dueMs, context.time.nowMs() + restMs) : dueMs;
  await sleepUntil(context, fromMs);
  const needed = diskUseToObserve(track);
  if (needed !== undefined) fromMs += await findSusceptible(track, needed, solo);
  if (context.repairGate !== undefined) await context.repairGate.untilRepaired();
  const isDelayed = context.repairGate !== undefined && context.time.nowMs() > fromMs + restMs;
  if (isDelayed) fromMs = context.time.nowMs();
  // A busy host can oversleep the whole turn.
  const isMissed = solo && context.time.nowMs() >= fromMs + forMs;
  const untilMs = Math.min(context.timeline.endMs, (isMissed ? context.time.nowMs() : fromMs) + forMs);
  const target = await findTarget(track, solo, untilMs);
  if (target === undefined) track.skipped++;
  else track.evidence.push(await runInjection(track, target, { untilMs, solo }));
  if (isDelayed && !solo) track.restUntilMs = context.time.nowMs() + fault.timing.gapMs[0];
}

/** Undefined unless the fault needs a disk that the nodes may leave unused. */
const diskUseToObserve = ({ fault, context: { cluster } }: FaultTrack): DiskUse | undefined =>
  cluster.nodes.length > 1 && (cluster.hits?.diskUse ?? cluster.fileDamage) ? fault.needsDiskUse : undefined;

/** Returns the time that it took, which must not shorten the turn. */
async function findSusceptible(track: FaultTrack, needed: DiskUse, solo: boolean): Promise<number> {
  const { cluster, time } = track.context;
  const startMs = time.nowMs();
  const earlier = solo && !track.evidence.some(({ inject }) => inject.proven) ? targetedNodes(track) : [];
  track.susceptible = susceptibleNodes(cluster, await diskUsers(cluster, needed), earlier);
  return time.nowMs() - startMs;
}

const targetedNodes = ({ evidence }: FaultTrack): NodeName[] => evidence.flatMap(({ target }) => nodesOfTarget(target));

/** The first turn may begin before any node has written. */
async function hasMissedDiskUsers(track: FaultTrack, needed: DiskUse): Promise<boolean> {
  const users = await diskUsers(track.context.cluster, needed);
  return users.length > 0 && !targetedNodes(track).some((node) => users.includes(node));
}

/** A walk measures nothing, so each of the user's actions needs a solo turn before it. */
async function runSoloTurns(track: FaultTrack, turn: Turn): Promise<void> {
  await runSolo(track, turn);
  const required = track.evidence[0]?.inject.measured.required;
  const isDriven = track.context.faults.some(({ drives }) => drives?.includes(turn.fault));
  for (let done = 1; isDriven && Array.isArray(required) && done < required.length; done++) await takeTurn(track, turn);
}

/** Runs a fault alone, and repeats it if its effect was not observed or the workload did not overlap with it. */
async function runSolo(track: FaultTrack, turn: Turn): Promise<void> {
  const { walk, untilReady, failoverMs, time, signal } = track.context;
  const lackedService = (): boolean => !track.isExercised && track.evidence.at(-1)?.inject.proven === true;
  for (let times = 0; times < maxSoloAttempts && !track.isExercised; times++) {
    await takeTurn(track, turn);
    if (untilReady !== undefined) await untilReady();
    // The target of an earlier turn may be ready, and still not vote.
    if (failoverMs !== undefined && lackedService()) await time.sleep(2 * failoverMs, signal);
    const miss = track.evidence.at(-1)?.inject.miss;
    track.isInapplicable =
      miss !== undefined && track.evidence.every(({ inject }) => inject.miss?.kind === 'inapplicable');
    const needed = diskUseToObserve(track);
    if (miss?.kind === 'inapplicable' && needed !== undefined && (await hasMissedDiskUsers(track, needed))) continue;
    // A repetition would miss again, and take time from the other faults.
    if (miss !== undefined && miss.kind !== 'unconfirmed') return;
    if (walk?.isServiceLost && miss === undefined) return;
  }
  if (walk !== undefined && lackedService()) walk.isServiceLost = true;
}

/** Injects the fault at each matching line, except those during an injection and the gap after it. */
async function runTriggered(track: FaultTrack, trigger: Trigger, { forMs }: Turn): Promise<void> {
  const { fault, context } = track;
  const { time, random, signal, timeline } = context;
  const { holdMs, gapMs, rigid } = fault.timing;
  const { pattern, aim } = trigger;
  // A later injection would be too short for operations to overlap with it.
  const lastLineMs = (): number => timeline.endMs - (rigid ? holdMs[0] : Math.min(holdMs[0], forMs / 2));
  let hasFired = false;
  for (;;) {
    const armedMs = time.nowMs();
    const line = await waitForLine(context, pattern, lastLineMs);
    if (line === undefined) break;
    hasFired = true;
    // A later injection would no longer follow its line.
    if (context.repairGate?.isRepairing) {
      track.skipped++;
      await context.repairGate.untilRepaired();
      continue;
    }
    const waitedMs = time.nowMs() - armedMs;
    const firing = { ...trigger, ...line, fault: fault.name, waitedMs };
    const cluster = withUrgentHits(context.triggeredBy?.(firing) ?? context.cluster);
    const lengthMs = between(random, ...holdMs);
    const target =
      aim === 'logger'
        ? aimAtLogger(track, line.node)
        : await findTarget(track, false, Math.min(timeline.endMs, time.nowMs() + lengthMs));
    if (target === undefined) {
      track.skipped++;
      continue;
    }
    const untilMs = Math.min(timeline.endMs, time.nowMs() + lengthMs);
    const triggered = { ...track, context: { ...context, cluster } };
    track.evidence.push(await runInjection(triggered, target, { untilMs, solo: false, firing }));
    await sleepUntil(context, Math.min(lastLineMs(), time.nowMs() + between(random, ...gapMs)));
  }
  if (!hasFired && !signal.aborted) context.note(missedTriggerNote, { fault: fault.name, pattern });
}

const withUrgentHits = (cluster: Cluster): Cluster =>
  cluster.hits?.urgent === undefined ? cluster : { ...cluster, hits: { ...cluster.hits, ...cluster.hits.urgent } };

/** Queries no node, which would delay the fault. If the logger has stopped meanwhile, the injection reports that. */
const aimAtLogger = ({ fault, context: { cluster, random, draw } }: FaultTrack, logger: NodeName): Json | undefined =>
  fault.aim({ cluster, random, draw, logger, leader: undefined, inRole: [], running: cluster.nodes, solo: false });

/** Returns undefined if no target appears before the turn ends or the run is aborted. */
async function findTarget(track: FaultTrack, solo: boolean, untilMs: number): Promise<Json | undefined> {
  const { fault, context } = track;
  while (!context.signal.aborted && context.time.nowMs() < untilMs) {
    const leader = fault.trigger?.aim === 'others' ? undefined : await leaderFor(track).catch(() => undefined);
    if (leader !== undefined) track.hasSeenLeader = true;
    if (lacksLeader(track) && context.hadLeader) {
      await context.time.sleep(targetRetryMs, context.signal);
      continue;
    }
    const target = fault.aim({
      cluster: context.cluster,
      leader,
      isBetweenLeaders: leader === undefined && track.hasSeenLeader === true,
      inRole: fault.role === undefined ? [] : await nodesIn(fault.role, track),
      running: await runningNodes(context.cluster),
      susceptible: track.susceptible,
      random: context.random,
      draw: context.draw,
      solo,
    });
    if (target !== undefined) return target;
    await context.time.sleep(targetRetryMs, context.signal);
  }
  return undefined;
}

/** If several groups elect their own leaders, they take turns. A fault for the role `leader` chooses for itself. */
async function leaderFor({ fault, context: { cluster, draw } }: FaultTrack): Promise<NodeName | undefined> {
  const leader = await cluster.leader();
  const electing = severalGroups(cluster).filter(({ hasHadLeader }) => hasHadLeader);
  const members = electing.flatMap(({ nodes }) => nodes);
  const areSeparate = electing.length > 1 && new Set(members).size === members.length;
  if (!areSeparate || fault.role !== undefined) return leader;
  const leaders = (await cluster.roles?.nodesIn('leader')) ?? [];
  const led = electing.filter((group) => group.nodes.some((node) => leaders.includes(node)));
  if (led.length === 0) return leader;
  const name = draw(led.map((group) => group.name));
  return leaders.find((node) => led.some((group) => group.name === name && group.nodes.includes(node)));
}

/** A single node is its own leader. */
const lacksLeader = ({ fault, context, hasSeenLeader }: FaultTrack): boolean =>
  fault.needsLeader === true && context.cluster.nodes.length > 1 && !hasSeenLeader;

/** A node's name is a role with one member. A random node stands in for an unknown leader; see `reportOfTrack`. */
async function nodesIn(role: string, track: FaultTrack): Promise<readonly NodeName[]> {
  const { roles, nodes } = track.context.cluster;
  if (lacksLeader(track)) return [pick(track.context.random, nodes)];
  return nodes.includes(role) ? [role] : ((await roles?.nodesIn(role).catch(() => [])) ?? []);
}

async function runningNodes({ nodes, processes }: Cluster): Promise<readonly NodeName[]> {
  if (processes === undefined) return nodes;
  const states = await Promise.all(nodes.map((node) => processes.state(node)));
  return nodes.filter((_, index) => states[index] === 'running');
}

interface Hold {
  readonly untilMs: number;
  readonly solo: boolean;
  readonly firing?: Firing;
}

function runInjection(track: FaultTrack, target: Json, hold: Hold): Promise<Injection> {
  const { fault, context } = track;
  const injection = (): Promise<Injection> => injectAndHold(track, target, hold);
  // A walk lasts for the rest of the run, and heals between its episodes.
  if (context.repairGate === undefined || fault.drives !== undefined) return injection();
  return context.repairGate.inject(injection, !isOwnFault(fault.name));
}

async function injectAndHold(track: FaultTrack, target: Json, { untilMs, solo, firing }: Hold): Promise<Injection> {
  const { fault, context } = track;
  const { cluster, time, signal, note, journal, watchLoad, varyLoad, hadLeader, logs, steps, timeline } = context;
  const { needsRestart, untilServed, untilCaughtUp } = context;
  const { acknowledgedWrites } = context;
  const hooks = {
    journal,
    watchLoad,
    varyLoad,
    acknowledgedWrites,
    logs,
    steps,
    needsRestart,
    untilServed,
    untilCaughtUp,
  };
  const startedAtMs = time.nowMs();
  const { goal } = fault;
  const mayExtendRun = goal !== undefined && track.evidence.length === 0 && !solo && firing === undefined;
  if (mayExtendRun) timeline.extend();
  const lengths = { turnMs: untilMs - startedAtMs, overtimeMs: timeline.endMs - untilMs };
  const stage: Stage = { cluster, time, signal, hadLeader, ...hooks, ...lengths };
  // A walk changes the cluster faster than a fault can be measured, so only the solo turns count.
  const hasWalk = context.walk !== undefined;
  const isDuringWalk = hasWalk && !solo && track.isExercised;
  const isOnlyProof = hasWalk && solo;
  const observation = isDuringWalk ? undefined : fault.observe?.(cluster, target);
  const check = observation && (await startObserving(observation));
  note(`${fault.name}-start`, { target, ...(firing && { trigger: notedTrigger(firing) }) });
  let inject = await evidenceOf(() => fault.inject(stage, target));
  if (isDuringWalk && !inject.proven) inject = { ...inject, unmeasurable: true };
  // On a busy host, verification can take most of the turn. Operations must still overlap with the verified fault.
  const minHoldMs = minHoldFraction * Math.max(0, untilMs - startedAtMs);
  const holdMs = Math.max(untilMs - time.nowMs(), minHoldMs);
  const heldUntilMs = Math.max(untilMs, time.nowMs() + minHoldMs);
  let passed = time.sleep(holdMs, signal);
  const confirmByMs = time.nowMs() + Math.max(holdMs, isOnlyProof ? onlyProofTimeoutMs : 0);
  if (check !== undefined) inject = await confirmHit(inject, check, stage, confirmByMs);
  if (check !== undefined && isOnlyProof) passed = time.sleep(holdMs, signal);
  note(`${fault.name}-start`, { target, evidence: evidenceAsJson(inject) });
  const isExercised =
    solo && inject.proven ? waitForOverlap(track, lossOf(fault.name, target)) : Promise.resolve(false);
  const reaching =
    goal && inject.proven ? passed.then(() => reachGoal(goal, stage, target, timeline.endMs)) : undefined;
  await hold(fault, target, Promise.all([reaching ?? passed, isExercised]), stage);
  const { isReached = true, waitedMs = 0 } = (reaching && (await reaching)) ?? {};
  if (mayExtendRun) timeline.postpone(heldUntilMs - untilMs + waitedMs);
  // Beside other faults, one that the user has not named is then reported as skipped.
  if (!isReached && goal?.miss !== undefined)
    inject = missed(inject, { ...goal.miss, kind: context.faults.length > 1 ? 'inapplicable' : 'unconfirmed' });
  track.isExercised ||= await isExercised;
  // A node may fall back to another route only after a timeout.
  if (check !== undefined) inject = await unlessBypassed(inject, check);
  const endedAtMs = time.nowMs();
  note(`${fault.name}-stop`, { target });
  const heal = await healUntilProven(fault, target, stage);
  note(`${fault.name}-stop`, { target, evidence: evidenceAsJson(heal) });
  if (waitedMs > 0) track.restUntilMs = time.nowMs() + Math.max(fault.timing.gapMs[0], waitedMs / 4);
  return { startedAtMs, endedAtMs, healedAtMs: time.nowMs(), target, inject, heal };
}

/** Waits until enough operations have overlapped with the active fault. Returns false on timeout or abort. */
async function waitForOverlap({ context, evidence, overlapMs }: FaultTrack, loss: Loss): Promise<boolean> {
  const { cluster, watchLoad, mustServe, time, signal, timeline, walk, failoverMs = 0, speed = 1 } = context;
  if (!hasQuorum(cluster.nodes, loss)) return true; // no operation can succeed now
  const hasOverlap = watchLoad?.(mustServe?.(loss) ? 'successes' : undefined) ?? (() => true);
  const haveAllOverlap = walk === undefined ? context.watchCompanions?.() : undefined;
  const mayBeSlow = walk?.isServiceLost !== true && evidence.length === 0;
  const slowMs = mayBeSlow ? Math.max(walk === undefined ? 0 : slowOverlapTimeoutMs / speed, 3 * failoverMs) : 0;
  const deadlineMs = Math.min(timeline.endMs, time.nowMs() + (overlapMs ?? Math.max(overlapTimeoutMs, slowMs)));
  while (!hasOverlap()) {
    if (signal.aborted || time.nowMs() >= deadlineMs) return false;
    await time.sleep(overlapPollMs, signal);
  }
  const lastMs = Math.min(timeline.endMs, time.nowMs() + companionOverlapMs);
  while (haveAllOverlap?.() === false && !signal.aborted && time.nowMs() < lastMs)
    await time.sleep(overlapPollMs, signal);
  return true;
}

/** Holds the fault until `passed` settles. An exception from `fault.hold` only ends that activity early. */
async function hold(fault: Fault, target: Json, passed: Promise<unknown>, stage: Stage): Promise<void> {
  if (fault.hold === undefined) return void (await passed);
  const end = new AbortController();
  const signal = AbortSignal.any([stage.signal, end.signal]);
  const busy = fault.hold({ ...stage, signal }, target).catch(() => undefined);
  await passed;
  end.abort('held long enough'); // the default reason would capture a stack trace
  await busy;
}

/** Retries until the heal is verified or unmeasurable. Anything left over is handled by `healAll`. */
export async function healUntilProven(fault: Fault, target: Json, stage: Stage): Promise<Evidence> {
  const deadlineMs = stage.time.nowMs() + healTimeoutMs;
  for (;;) {
    const evidence = await evidenceOf(() => fault.heal(stage, target));
    const settled = evidence.proven || evidence.unmeasurable !== undefined;
    if (settled || stage.signal.aborted || stage.time.nowMs() >= deadlineMs) return evidence;
    await stage.time.sleep(healRetryMs, stage.signal);
  }
}

/** A fault that throws is reported as unproven, and the run continues. */
async function evidenceOf(act: () => Promise<Evidence>): Promise<Evidence> {
  try {
    return await act();
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    return unproven(`failed: ${text}`, { error: text });
  }
}

export const evidenceAsJson = ({ proven, unmeasurable, what, measured }: Evidence): Json => ({
  proven,
  ...(unmeasurable === undefined ? {} : { unmeasurable }),
  what,
  measured,
});

async function sleepUntil({ time, signal }: TrackContext, atMs: number): Promise<void> {
  const leftMs = atMs - time.nowMs();
  if (leftMs > 0) await time.sleep(leftMs, signal);
}

/** Without a leader, a fault for the leader is still injected, since it may expose a violation. */
function reportOfTrack(track: FaultTrack): FaultReport {
  const { fault, evidence, skipped } = track;
  const report = reportOfFault(fault.name, evidence, skipped);
  if (!report.faultProven || !lacksLeader(track)) return report;
  const misses = evidence.map((injection) => ({ ...injection, inject: missedLeader(injection.inject) }));
  return reportOfFault(fault.name, misses, skipped);
}

export function reportOfFault(name: string, observed: readonly Injection[], skipped = 0): FaultReport {
  const bypass = observed.find(({ inject }) => inject.miss?.kind === 'bypassed')?.inject;
  const evidence = observed.map((injection) => ({ ...injection, inject: refutedBy(bypass, injection.inject) }));
  const proven = evidence.filter(({ inject }) => inject.proven).length;
  const unmeasurable = evidence.filter(({ inject }) => inject.unmeasurable === true).length;
  const injections = evidence.length;
  const faultProven = proven > 0 && proven > (injections - unmeasurable) / 2;
  return { name, injections, proven, unmeasurable, skipped, faultProven, evidence };
}
