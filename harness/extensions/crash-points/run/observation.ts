/** Takes the nodes through every phase that has crash points, except recovery, and lists the points. */
import { type Evidence, proven } from '../../../../nemesis/fault.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import { formatPoint } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import type { StepLogs } from '../nodes/crash-control.ts';
import { adminPhase } from '../point-syntax.ts';
import { replicasOf } from './crash-plan.ts';
import { backgroundMs, type CrashScript, type CrashStage, stepsOf } from './crash-stage.ts';
import { type PhasePoint, pointsIn, pointsOfAdmin, pointsOfLoad } from './points.ts';

export class Observation implements CrashScript {
  readonly stage: CrashStage;
  readonly #seen = new Set<string>();
  #ofLoad: StepLogs = new Map();
  #leader: string | undefined;

  constructor(stage: CrashStage) {
    this.stage = stage;
  }

  async afterStart(): Promise<boolean> {
    const { started, control, plan, state } = this.stage;
    const { missing } = await started.untilReady({ stopsAtCrash: true });
    if (missing !== undefined)
      state.observations.report('not-ready', state.interrupted ?? `the cluster never became ready: ${missing}`);
    for (const [node, log] of control.takeSteps()) {
      if (roleOf(plan.system.topology, node)?.service === undefined) this.#add('start', node, pointsIn(log));
      else
        state.observations.note([`the first start of ${node} was not tested, because faultline installs that service`]);
    }
    return missing === undefined;
  }

  async duringLoad(): Promise<void> {
    await this.#observeUnderLoad();
    this.stage.record.fileNames = this.stage.control.takeFileNames();
  }

  async #observeUnderLoad(): Promise<void> {
    const { stage } = this;
    const { plan, control, state, running } = stage;
    if ([...control.takeSteps().values()].some((log) => log.length > 0) && plan.system.setUp !== undefined)
      state.observations.note(["the file operations of the system's setup were not tested"]);
    await Promise.all([stage.waitFor(plan.timeLimitMs), stage.untilServed()]);
    this.#leader = await running.cluster.leader();
    this.#ofLoad = control.takeSteps();
    for (const [node, log] of this.#ofLoad) this.#add('load', node, pointsOfLoad(log));
    const check = await defined(
      running.cluster.hits?.power?.(plan.nodes),
      'a cluster with crash points observes its disks',
    );
    const miss = await check();
    if (miss !== undefined) return state.observations.report('stopped-early', `${miss.what} (remedy: ${miss.remedy})`);
    for (const action of Object.keys(plan.system.admin ?? {})) await this.#observeAdmin(action);
    if (plan.nemesis === 'kill') await this.#observeCatchUp();
  }

  async #observeAdmin(action: string): Promise<void> {
    const { stage } = this;
    const { control, state } = stage;
    const { userDefined } = stage.adminAction(action);
    const attempts: Evidence[] = [];
    const [follower] = await stage.nodesOf('follower');
    for (const node of [this.#leader ?? stage.firstNode, ...(follower === undefined ? [] : [follower])]) {
      const rounds: { during: StepLogs; afterwards: StepLogs }[] = [];
      while (rounds.length < 2) {
        control.takeSteps();
        const evidence = await stage.administer(action, node);
        attempts.push(evidence);
        const during = control.takeSteps();
        await stage.waitFor(backgroundMs);
        rounds.push({ during, afterwards: control.takeSteps() });
      }
      for (const [other, ofLoad] of this.#ofLoad) {
        const own = rounds.map(({ during, afterwards }) => ({
          during: stepsOf(during, other),
          afterwards: stepsOf(afterwards, other),
        }));
        this.#add(adminPhase(action), other, pointsOfAdmin(own, ofLoad));
      }
    }
    if (!attempts.some((attempt) => attempt.proven)) {
      const { what } = defined(attempts[0], 'each admin action is attempted');
      state.observations.note([`admin action ${what}`]);
      // The actions of a reference system do not apply to every cluster.
      if (userDefined !== undefined) stage.record.failedAction ??= action;
    } else if (!stage.record.points.some(({ phase }) => phase === adminPhase(action)))
      state.observations.note([`admin action '${action}' had no file operations other than those of the load`]);
  }

  async #observeCatchUp(): Promise<void> {
    const { stage } = this;
    const node = await stage.leaveBehind();
    stage.control.takeSteps();
    await stage.inject([node], proven(`killed ${node}, so that it must catch up`, {}), () => stage.restart([node]));
    if (!(await stage.untilReady(node))) return;
    await stage.started.untilRecovered({ stopsAtCrash: true });
    await stage.waitFor(backgroundMs);
    this.#add('catch-up', node, pointsIn(stage.control.takeSteps().get(node) ?? []));
  }

  /** Of the followers, and of the replicas without a leader, one stands for all. */
  #add(phase: string, node: string, points: readonly PhasePoint[]): void {
    const { system, nodes } = this.stage.plan;
    const replicas = replicasOf(system, nodes, node);
    const firstReplica = defined(replicas[0], 'the replicas of a node include that node');
    const hasLeader = replicas.length > 1 && replicas.includes(this.#leader ?? '');
    const role = node === this.#leader ? 'leader' : 'follower';
    for (const point of points) {
      const key = formatPoint({ phase, on: hasLeader ? role : firstReplica, ...point });
      if (this.#seen.has(key)) continue;
      this.#seen.add(key);
      this.stage.record.points.push({ phase, ...(nodes.length > 1 && { on: hasLeader ? role : node }), ...point });
    }
  }
}
