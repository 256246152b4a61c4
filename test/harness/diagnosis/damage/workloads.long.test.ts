import { test } from 'vitest';
import { workloads, workloadsFor } from '../../../../harness/workloads/catalogue.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { simulate } from '../../environments/simulation.ts';
import { sampleRun } from '../../store/sample-run.ts';
import { singleCopyHistory } from '../../workloads/single-copy.ts';
import { explainDamaged } from './explain-damaged.ts';

/** These need a simulated program, so `programs.isolated.test.ts` has them. */
const ofPrograms = ['watch', 'requests'];
/** With more clients, the search takes seconds to prove a violation among the unknown outcomes. */
const load = { nemesis: 'kill', concurrency: '3', rate: 30, timeLimit: '5s' };

test.each(workloads.filter(({ name }) => !ofPrograms.includes(name)))(
  'every violation in a damaged history of $name is explained',
  async (workload) => {
    const system = Object.values(systems).find((one) => one.simulation && workloadsFor(one).includes(workload));
    await explainDamaged(
      system === undefined
        ? {
            record: sampleRun({ workload: workload.name }),
            history: await singleCopyHistory(workload, 'none', 1, load.rate),
          }
        : await simulate({ system: system.name, workload: workload.name, ...load }),
    );
  },
);
