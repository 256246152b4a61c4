/** Leads a node to a crash point, restarts it after the crash, and lets the load continue. */

import type { HitCheck } from '../../../../nemesis/cluster.ts';
import { unlessBypassed } from '../../../../nemesis/confirm-hit.ts';
import { type Evidence, observeAll, proven, unmeasurable } from '../../../../nemesis/fault.ts';
import { isLoss } from '../../../config/losses.ts';
import type { CrashEvent } from '../../../store/crash-record.ts';
import { formatPoint } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import { setting } from '../../../support/settings.ts';
import type { ArmedCrash } from '../nodes/crash-control.ts';
import { adminActionOf, type CrashTarget } from '../point-syntax.ts';
import { backgroundMs, type CrashScript, type CrashStage, stepsOf } from './crash-stage.ts';
import { serveWithout } from './late-minority.ts';
import { pointsIn } from './points.ts';

/** One more than in the observation, because the number of operations in a round varies. */
const maxAdminRounds = 3;
const quietMs = 120;
const maxSettleMs = 1000;
const noBaseline = 'this run assumes that the system starts without a crash; faultline crash checks that first';

export class PointTest implements CrashScript {
  readonly stage: CrashStage;
  readonly #targets: readonly CrashTarget[];
  readonly #firstTarget: CrashTarget;

  constructor(stage: CrashStage, targets: readonly CrashTarget[]) {
    this.stage = stage;
    this.#targets = targets;
    this.#firstTarget = defined(this.#targets[0], 'the test of a crash point has a target');
  }

  async afterStart(): Promise<boolean> {
    const { stage } = this;
    const { state, control } = stage;
    const armed = control.atStart;
    if (armed === undefined) return true;
    const target = this.#firstTarget;
    await this.#untilReachedInStart(armed, stage.firstNode);
    const event = await this.#crashAt(armed, target);
    if (event !== undefined) {
      await stage.inject(event.nodes, evidenceOf(event, target));
      if (await stage.untilReady(event.node)) return true;
      // A search has seen the system start in its observation.
      if (state.options.origin.campaign === undefined) state.observations.note([noBaseline]);
    }
    state.nemesis = stage.report;
    state.observations.report('not-ready', state.interrupted ?? 'the load was not started');
    return false;
  }

  async duringLoad(): Promise<void> {
    const { stage } = this;
    const { control, record } = stage;
    if (control.atStart !== undefined) return stage.untilServedAgain(this.#lastCrash.node);
    let armed: ArmedCrash | undefined = await this.#leadTo(this.#firstTarget);
    for (const [index, target] of this.#targets.entries()) {
      const event = await this.#crashAt(defined(armed, 'each target is armed before its turn'), target);
      if (event === undefined) return;
      const { node, nodes } = event;
      // They are dead already. This enters the crash in the schedule.
      await stage.kill(nodes);
      const evidence = await unlessBypassed(evidenceOf(event, target), await this.#hitCheck(nodes));
      const next = this.#targets[index + 1];
      control.takeSteps();
      control.takeFileNames();
      armed = next && control.arm(next, [next.on ?? node]);
      await stage.inject(nodes, evidence, async () => {
        if (event.late !== undefined) await serveWithout(stage, event.late, nodes);
        await stage.restart(nodes);
      });
      if (armed !== undefined) await this.#untilReachedInStart(armed, node);
    }
    const { node } = this.#lastCrash;
    if (!(await stage.untilReady(node))) return;
    record.points = pointsIn(stepsOf(control.takeSteps(), node)).map((point) => ({ phase: 'recovery', ...point }));
    record.fileNames = control.takeFileNames();
    await stage.untilServedAgain(node);
  }

  /**
   * A recovery can leave files that only the next start fails to read, as when it appends after a torn record. It can
   * also reopen them in a way that no longer syncs, which only another power loss shows.
   */
  async afterLoad(): Promise<void> {
    const { stage } = this;
    const { node, nodes } = this.#lastCrash;
    // A kill among file operations would test another point than the one that is reported.
    stage.control.takeSteps();
    for (let waitedMs = 0; waitedMs < maxSettleMs; waitedMs += quietMs) {
      await stage.waitFor(quietMs);
      const steps = stage.control.takeSteps();
      if (nodes.every((one) => stepsOf(steps, one).length === 0)) break;
    }
    stage.record.restartedAgainNs = stage.state.nowNs;
    await stage.kill(nodes);
    const { effect } = defined(this.#targets.at(-1), 'the test of a crash point has a target');
    if (isLoss(effect)) stage.record.discardedAgain = stage.control.losePower(nodes);
    await stage.restart(nodes);
    await stage.untilReady(node);
  }

  get #lastCrash(): CrashEvent {
    return defined(this.stage.record.crashes.at(-1), 'the test continues only after a crash');
  }

  /** Returns when a node has reached the point, or is no longer expected to. */
  async #leadTo(target: CrashTarget): Promise<ArmedCrash> {
    const { stage } = this;
    const action = adminActionOf(target.phase);
    if (target.phase !== 'load') await stage.untilServed();
    // An action needs data to work on.
    if (action !== undefined) await stage.waitFor(backgroundMs);
    const nodes = target.phase === 'catch-up' ? [await stage.leaveBehind(target.on)] : await stage.nodesOf(target.on);
    const armed = stage.control.arm(target, nodes);
    const isReached = (): boolean => armed.reached.aborted;
    if (target.phase === 'catch-up') await stage.restart(nodes);
    const [node] = nodes;
    if (action === undefined) await stage.waitFor(2 * stage.plan.timeLimitMs, isReached);
    else if (node !== undefined)
      for (let round = 0; round < maxAdminRounds && !isReached(); round++) {
        await stage.administer(action, node, armed.reached);
        await stage.waitFor(backgroundMs, isReached);
      }
    return armed;
  }

  async #untilReachedInStart({ reached }: ArmedCrash, node: string): Promise<void> {
    if (reached.aborted || !(await this.stage.untilReady(node, reached))) return;
    await this.stage.waitFor(backgroundMs, () => reached.aborted);
  }

  /** Ends the run if no node has reached the point. */
  async #crashAt(armed: ArmedCrash, target: CrashTarget): Promise<CrashEvent | undefined> {
    const { stage } = this;
    const event = await armed.disarm();
    if (event !== undefined) stage.record.crashes.push(event);
    else {
      const what = `no node reached the point '${formatPoint(target)}'${target.occurrence > 1 ? ` ${target.occurrence} times` : ''}`;
      const remedy = `faultline crash --list shows the points; for a rare one, raise ${setting('time-limit')}`;
      await stage.inject([], { ...unmeasurable(what, {}), miss: { kind: 'unconfirmed', remedy } });
      if (!stage.state.observations.has('stopped-early') && !stage.stop.aborted) stage.record.isMissed = true;
      stage.state.observations.report('stopped-early', what);
    }
    return event;
  }

  #hitCheck(nodes: readonly string[]): Promise<HitCheck> {
    const { hits } = this.stage.running.cluster;
    const check = observeAll([hits?.power?.(nodes), hits?.stop?.(nodes)]);
    return defined(check, 'a cluster with crash points observes its disks');
  }
}

const evidenceOf = ({ nodes, discarded }: CrashEvent, { moment, step }: CrashTarget): Evidence =>
  proven(`${nodes.join(', ')} crashed ${moment} the ${step}`, { discarded });
