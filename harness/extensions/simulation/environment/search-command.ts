/** The command that searches a system in simulation, for the summary of a campaign. */
import { configArguments } from '../../../config/in-use.ts';
import { withoutSecrets } from '../../../config/secret-options.ts';
import type { SearchedSystem } from '../../../environments/cluster/descriptor.ts';
import { plan, type RunPlan } from '../../../run/plan.ts';
import { swarmRequest } from '../seeds/swarm.ts';
import { nativeBuild } from '../simulator/lockstep/native-build.ts';
import { programLaunches } from '../simulator/programs/program-launch.ts';

/** Makes the checks of a simulation's start, without starting anything. */
async function requireSimulable(planned: RunPlan): Promise<void> {
  if (planned.system.simulation !== undefined) return;
  const launches = await programLaunches(planned, new AbortController().signal);
  if ([...launches.values()].some(({ command }) => 'protocol' in command)) await nativeBuild();
}

export async function searchCommand(searched: SearchedSystem): Promise<string[] | undefined> {
  const { system, bugs, options } = searched;
  try {
    await requireSimulable(plan(swarmRequest(searched, 1)));
  } catch {
    return undefined; // `faultline simulate` reports the reason
  }
  return [
    ...['npx', 'faultline', 'simulate', '--system', system, '--swarm', '--for', '5m'],
    ...bugs.flatMap((bug) => ['--bug', bug]),
    ...Object.entries(withoutSecrets(options)).flatMap(([name, value]) => ['--option', `${name}=${value}`]),
    ...configArguments(),
  ];
}
