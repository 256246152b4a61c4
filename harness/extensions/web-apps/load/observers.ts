/** What a run of an application does besides its requests: it applies row-level security, and checks the invariants. */
import type { Application } from '../../../../system-under-test/contract/application.ts';
import type { Operation } from '../../../../system-under-test/contract/operation.ts';
import type { Observer } from '../../../run/observer.ts';
import type { RunPlan } from '../../../run/plan.ts';
import type { RunState } from '../../../run/run-state.ts';
import { whyNotRecovered } from '../../../run/verdict/recorded-run.ts';
import { defined } from '../../../support/defined.ts';
import { IdleGate } from './idle-gate.ts';
import { InvariantChecks } from './invariant-checks.ts';
import { applyRowSecurity } from './row-security.ts';
import { openReaders } from './state-readers.ts';

export const observersOf = ({ system, workload }: RunPlan): Observer[] =>
  system.application !== undefined && workload.object === 'request' ? [rowSecurity(), invariants()] : [rowSecurity()];

function rowSecurity(): Observer {
  let notes: readonly string[] = [];
  async function apply({ options, running }: RunState): Promise<void> {
    const { topology } = options.plan.system;
    if (!options.driver.replayed?.bypassesRowSecurity) notes = await applyRowSecurity(topology, running);
    else if (topology?.roles.some((role) => role.applyRowSecurity !== undefined))
      notes = [
        'the recorded run bypassed row-level security, and so does this replay. PostgreSQL now has another user, so the timing may differ',
      ];
  }
  return {
    beforeSetUp: apply,
    // The set-up may have created tables.
    beforeLoad: async (state) => state.options.plan.system.setUp && apply(state),
    close: async ({ observations }) => observations.note(notes),
  };
}

function invariants(): Observer {
  const requests = new IdleGate();
  let open: { readonly application: Application; readonly checks: InvariantChecks } | undefined;
  const opened = () => defined(open, 'the checks begin before the load');
  return {
    checksState: true,
    beforeLoad({ options: { plan, environment, signal }, running, recorder }) {
      const { topology, requestTimeoutMs } = plan.system;
      // A simulation has evaluated the user's code again since this observer was created.
      const application = defined(plan.system.application, 'only an application has invariants');
      const { time } = environment;
      const readers = openReaders(topology, running, time, requestTimeoutMs);
      open = { application, checks: new InvariantChecks({ application, readers, recorder, time, signal }) };
      return open.checks.beforeLoad();
    },
    duringLoad: (stop) => opened().checks.duringLoad(requests, stop),
    // The history shows the request that is sent, instead of the seed that it comes from.
    perform: (operation, perform) =>
      requests.pass(async () => {
        const value = await opened().application.prepare(operation as Operation);
        return perform(value === undefined ? operation : { ...operation, value });
      }),
    afterLoad(state) {
      if (state.recorder.phase !== 'final') state.phase('final');
      return opened().checks.afterLoad(whyNotRecovered(state.observations) === undefined);
    },
    close: async () => open?.checks.close(),
  };
}
