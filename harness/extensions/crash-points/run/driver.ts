/** Drives a run with `--at`, which lists the crash points or tests one. */
import type { ClusterPlan } from '../../../environments/cluster/environment.ts';
import type { OperatedPlan } from '../../../environments/local/disk-operator.ts';
import type { Driver } from '../../../run/driver.ts';
import { generatedOperations } from '../../../run/drivers/generated.ts';
import { applyLoad } from '../../../run/drivers/load.ts';
import type { RunPlan } from '../../../run/plan.ts';
import { minOkOverall } from '../../../run/verdict/coverage.ts';
import { defined } from '../../../support/defined.ts';
import { CrashControl } from '../nodes/crash-control.ts';
import { crashPlanOf } from './crash-plan.ts';
import { type CrashScript, CrashStage } from './crash-stage.ts';
import { explainerOf } from './explain.ts';
import { Observation } from './observation.ts';
import { PointTest } from './point-test.ts';

/** @throws UsageError */
export function crashDriver({ request, system, nodes, workload, nemesis }: RunPlan): Driver {
  const crash = crashPlanOf(request, system, nodes);
  let control: CrashControl | undefined;
  let script: CrashScript | undefined;
  const active = (): CrashScript => defined(script, 'the script is chosen when the nodes have started');
  return {
    isScripted: true,
    disturbsStart: crash.targets.length > 0,
    // A node is restarted as soon as it has crashed at its point.
    minCounts: { ok: workload.object === 'request' ? 1 : minOkOverall, duringFault: 0 },
    configure: (cluster): ClusterPlan & OperatedPlan => ({
      ...cluster,
      traced: { ...defined(cluster.traced, 'a run plans its tracing'), storage: true, reads: false, isOptional: false },
      diskOperator: {
        purpose: 'crash points',
        attach(parts) {
          control = new CrashControl(parts, crash);
          return control;
        },
      },
    }),
    prepare(state) {
      const stage = new CrashStage(state, defined(control, 'the plan requires local processes'));
      script = crash.targets.length === 0 ? new Observation(stage) : new PointTest(stage, crash.targets);
    },
    afterStart: () => active().afterStart(),
    load: (state) =>
      applyLoad(state, {
        operations: (endNs) => generatedOperations(state, endNs),
        async faults({ stop }) {
          active().stage.stop = stop;
          await active().duringLoad();
          return active().stage.report;
        },
      }),
    afterLoad: async () => active().afterLoad?.(),
    explain: (...failed) => (script ? explainerOf({ nemesis, crash: script.stage.record })(...failed) : failed[0]),
  };
}
