/** The steps that the runs with crash points share: those that observe the points, and those that test one. */

import type { Value } from '../../../../checkers/history/operation.ts';
import { capabilityOf } from '../../../../nemesis/capability.ts';
import { type Evidence, type Json, proven, unproven } from '../../../../nemesis/fault.ts';
import { faultNameIn } from '../../../../nemesis/fault-length.ts';
import { admin } from '../../../../nemesis/faults/admin.ts';
import { evidenceAsJson, type Injection, type NemesisReport, reportOfFault } from '../../../../nemesis/nemesis.ts';
import { readyTimeoutMs } from '../../../environments/catalogue.ts';
import type { RunningCluster } from '../../../environments/cluster/environment.ts';
import { readyWithinField } from '../../../environments/cluster/ready-within.ts';
import { faultTime } from '../../../run/drivers/inject-faults.ts';
import type { StartedSystem } from '../../../run/phases/started-system.ts';
import type { RunPlan } from '../../../run/plan.ts';
import type { RunState } from '../../../run/run-state.ts';
import type { CrashRecord } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import { nowMs, nsPerMs, sleep, type Time } from '../../../support/time.ts';
import type { CrashControl, StepLogs } from '../nodes/crash-control.ts';
import type { LoggedStep } from '../nodes/point-gate.ts';
import { pointOf, replicasOf, replicatedNodes } from './crash-plan.ts';

const pollMs = 20;
const busySamples = 20;
/** A recovery may take this many times as long as the first start, if that exceeds the system's limit. */
const slowRecoveryFactor = 5;

export class CrashStage {
  readonly state: RunState;
  readonly plan: RunPlan;
  readonly time: Time;
  readonly started: StartedSystem;
  readonly running: RunningCluster;
  readonly control: CrashControl;
  readonly record: CrashRecord;
  /** Ends all waits. */
  stop: AbortSignal;
  readonly #fault: string;
  readonly #injections: Injection[] = [];

  constructor(state: RunState, control: CrashControl) {
    const { plan, environment, signal } = state.options;
    this.state = state;
    this.plan = plan;
    this.time = environment.time;
    this.started = state.started;
    this.running = state.running;
    this.control = control;
    this.stop = signal;
    this.record = { at: pointOf(plan.request), crashes: [], points: [] };
    this.#fault = faultNameIn(plan.nemesis);
    state.crashPoint = this.record;
    state.plannedFaults = { names: this.#fault === 'none' ? [] : [this.#fault], steps: [] };
  }

  get report(): NemesisReport {
    const faults = this.state.plannedFaults.names.map((name) => reportOfFault(name, this.#injections));
    return {
      faults,
      faultProven: faults.every((fault) => fault.faultProven),
      endedAtMs: nowMs(this.time),
      healing: { healed: true, errors: [] },
    };
  }

  /** Returns whether the condition holds. Also gives up if a node exits. */
  async waitFor(limitMs: number, holds = (): boolean => false): Promise<boolean> {
    const endMs = nowMs(this.time) + limitMs;
    while (!holds() && !this.stop.aborted && this.running.crashes().length === 0 && nowMs(this.time) < endMs)
      await sleep(this.time, pollMs, this.stop);
    return holds();
  }

  /** The nodes that the `on` of a point refers to. */
  async nodesOf(on: string | undefined): Promise<readonly string[]> {
    const { system, nodes } = this.plan;
    if (on !== 'leader' && on !== 'follower') return on === undefined ? nodes : [on];
    const leader = await this.running.cluster.leader();
    if (leader === undefined) return [];
    return on === 'leader' ? [leader] : replicasOf(system, nodes, leader).filter((node) => node !== leader);
  }

  get firstNode(): string {
    return defined(this.plan.nodes[0], 'a cluster has a node');
  }

  adminAction(name: string) {
    return defined(this.plan.system.admin?.[name], 'the system has each admin action of the plan');
  }

  /** Runs an admin action, preferably on this node. */
  administer(order: string, node: string, interrupt = this.stop): Promise<Evidence> {
    const nodes = this.adminAction(order).userDefined?.nodes ?? this.plan.nodes;
    const choice = (Math.max(0, nodes.indexOf(node)) + 0.5) / nodes.length;
    const stage = {
      cluster: this.state.activeRecording.cluster,
      time: faultTime(this.time),
      signal: AbortSignal.any([this.stop, interrupt]),
    };
    return admin().inject(stage, { order, choice });
  }

  /** Kills a follower, and lets it fall behind. It is still down afterwards. */
  async leaveBehind(on?: string): Promise<string> {
    const { system, nodes, timeLimitMs } = this.plan;
    const node =
      (await this.nodesOf(on ?? 'follower')).at(-1) ??
      defined(replicatedNodes(system, nodes).at(-1), 'a plan with a catch-up has a replicated node');
    await this.kill([node], 'kill');
    await this.waitFor(timeLimitMs / 2);
    return node;
  }

  async kill(nodes: readonly string[], fault = this.#fault): Promise<void> {
    const { cluster } = this.state.activeRecording.recorderOf(fault);
    await Promise.all(nodes.map((node) => capabilityOf(cluster, 'processes').kill(node)));
  }

  /** A start that fails shows as a crash, or as a node that is not ready. */
  async restart(nodes: readonly string[]): Promise<void> {
    await Promise.allSettled(
      nodes.map((node) => capabilityOf(this.state.activeRecording.cluster, 'processes').start(node)),
    );
  }

  /** Records a crash as an injection of the run's fault, which `heal` ends. */
  async inject(nodes: readonly string[], inject: Evidence, heal?: () => Promise<void>): Promise<void> {
    const target = { nodes };
    const note = (suffix: string, value: Json): void =>
      void this.state.recorder.note(`${this.#fault}-${suffix}`, value as Value);
    const startedAtMs = nowMs(this.time);
    note('start', { target });
    note('start', { target, evidence: evidenceAsJson(inject) });
    note('stop', { target });
    await heal?.();
    const states = await Promise.all(nodes.map((node) => capabilityOf(this.running.cluster, 'processes').state(node)));
    const healed = states.includes('gone') ? unproven('a node is down', { states }) : proven('restarted', { states });
    note('stop', { target, evidence: evidenceAsJson(healed) });
    const healedAtMs = nowMs(this.time);
    this.#injections.push({ startedAtMs, endedAtMs: startedAtMs, healedAtMs, target, inject, heal: healed });
  }

  /** Returns false, and ends the run, if the nodes do not become ready. `interrupt` ends only the wait. */
  async untilReady(node: string, interrupt?: AbortSignal): Promise<boolean> {
    const signal = AbortSignal.any([this.stop, interrupt ?? this.stop]);
    const { missing, statuses } = await this.started.untilRestarted({
      signal,
      stopsAtCrash: true,
      limitMs: this.#limitMs,
    });
    if (missing === undefined || interrupt?.aborted) return true;
    const silent = [node, ...statuses.keys()].find((one) => statuses.get(one) === undefined);
    await this.#fail(silent ?? node, `${silent ?? 'the cluster'} did not become ready`, missing);
    return false;
  }

  /** Waits until each kind of operation has succeeded often enough, and returns the kinds that have not. */
  async untilServed(): Promise<string[]> {
    const { ok } = defined(this.state.options.driver.minCounts, 'a run with crash points has minimum counts');
    const unserved = this.state.activeClients.watch(ok);
    await this.waitFor(this.#limitMs, () => unserved().size === 0);
    return [...unserved().keys()];
  }

  /** Ends the run if a kind of operation that worked before the crash no longer does. */
  async untilServedAgain(node: string): Promise<void> {
    const { counts } = this.state.activeClients;
    const before = structuredClone(counts.load ?? {});
    const unserved = await this.untilServed();
    const isBroken = (f: string): boolean => {
      const was = before[f];
      if (was === undefined || was.ok === 0) return false;
      const is = defined(counts.load?.[f], 'the counts of an operation are never removed');
      return is.ok === was.ok && is.failed + is.unknown > was.failed + was.unknown;
    };
    // An application may refuse a request for good reasons.
    const broken = this.plan.workload.object === 'request' ? [] : unserved.filter(isBroken);
    const symptom = `no ${broken.join(' or ')} succeeded`;
    if (broken.length > 0 || this.running.crashes().length > 0)
      await this.#fail(node, symptom, `${symptom} for ${Math.round(this.#limitMs / 1000)} s`);
  }

  get #limitMs(): number {
    const firstStartNs = this.state.phases.find(({ name }) => name === 'load')?.startNs ?? 0;
    return Math.max(
      readyTimeoutMs(this.plan.system, this.plan.environment),
      (slowRecoveryFactor * firstStartNs) / nsPerMs,
    );
  }

  async #fail(suspect: string, symptom: string, details: string): Promise<void> {
    const [exit] = this.running.crashes();
    if (exit === undefined && this.state.interrupted !== undefined) return;
    const node = exit?.node ?? suspect;
    const why = exit === undefined ? details : `${node} terminated with ${exit.how}`;
    const doubt = exit === undefined ? await this.#doubtAboutTimeout(node) : undefined;
    if (doubt === undefined && this.record.crashes.length > 0 && this.running.infrastructureError() === undefined)
      this.record.failure = { node, why, ...(exit ? { error: this.control.errorOf(node) } : { symptom }) };
    this.state.observations.report('stopped-early', doubt === undefined ? why : `${why}, but ${doubt}`);
  }

  /** A timeout counts against a node only if the node has nothing left to do. */
  async #doubtAboutTimeout(node: string): Promise<string | undefined> {
    let busy = 0;
    for (let sample = 0; sample < busySamples; sample++) {
      if (this.running.machine?.isBusy?.(node) !== false) busy++;
      await sleep(this.time, pollMs, this.stop);
    }
    if (this.stop.aborted) return 'the wait was cut short';
    if (this.control.startError !== undefined) return `the start was not completed: ${this.control.startError}`;
    const field = readyWithinField(this.plan.system, this.plan.environment) ?? 'readyWithin';
    return 2 * busy > busySamples
      ? `${node} was still busy; raise ${field}, or run fewer tests at once, as with faultline crash --jobs 1`
      : undefined;
  }
}

/** Replaces the random faults of a run. */
export interface CrashScript {
  readonly stage: CrashStage;
  /** Called when the nodes have been started. Returns false if the run ends here. */
  afterStart(): Promise<boolean>;
  /** The load ends when this returns. */
  duringLoad(): Promise<void>;
  afterLoad?(): Promise<void>;
}

export const stepsOf = (logs: StepLogs, node: string): readonly LoggedStep[] =>
  defined(logs.get(node), 'the file operations of each node are recorded');

/** How long an admin action, or a node that has become ready, may continue to work in the background. */
export const backgroundMs = 500;
