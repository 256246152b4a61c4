/** Simulates each mutant of the plain servers with the default flags, and lists the survivors. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { simulatedRun } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { installMutants, mutantRequest, mutantsOf, servers } from '../harness/workloads/mutants.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-mutants-'));
try {
  const system = installMutants(directory);
  for (const server of servers) {
    const mutants = mutantsOf(server);
    const survivors: string[] = [];
    for (const mutant of mutants) {
      const { verdict } = await simulatedRun(mutantRequest(system, server, mutant), { verdictOnly: true });
      if (verdict.verdict !== 'violation') survivors.push(`${mutant} (${verdict.verdict})`);
    }
    console.log(`${server}: ${mutants.length - survivors.length} of ${mutants.length} caught`, survivors);
  }
} finally {
  rmSync(directory, { recursive: true });
}
