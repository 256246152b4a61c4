/** Explains a failed `up`. Compose reports only that a service has exited, and the copy is then removed with its logs. */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { composeLabels } from '../../config/compose-services.ts';
import { files } from '../../store/names.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { describeExitLog, readLog } from '../cluster/node-log.ts';

const tailLines = 200;

/** One line for each service of the project that has failed, or that `error` names. Stores the end of its log. */
export async function describeFailedServices(
  engine: Docker,
  project: string,
  error: string,
  { runDirectory, system }: Pick<ClusterPlan, 'runDirectory' | 'system'>,
): Promise<string[]> {
  const filters = { label: [`${composeLabels.project}=${project}`] };
  const lines = new Map<string, string>();
  for (const { Id, Labels } of await engine.listContainers({ all: true, filters })) {
    const service = Labels[composeLabels.service];
    if (service === undefined || lines.has(service)) continue;
    const container = engine.getContainer(Id);
    const inspection = await container.inspect();
    const failure = failureOf(inspection, error);
    if (failure === undefined) continue;
    const path = join(runDirectory, files.nodeLog(service));
    await storeTail(container, inspection.Config.Tty, path);
    lines.set(service, `the service '${service}' ${failure}; ${describeExitLog(readLog(path, system))}`);
  }
  return [...lines.values()];
}

function failureOf({ Name, State, RestartCount }: Docker.ContainerInspectInfo, error: string): string | undefined {
  // It never ran, and Compose's error has the reason.
  if (State.Status === 'created') return undefined;
  if (State.Status === 'running') {
    if (RestartCount > 0) return 'exited and was restarted';
    return State.Health?.Status === 'unhealthy' ? 'is unhealthy' : undefined;
  }
  // A one-shot service exits with 0 too.
  const isExpected = State.ExitCode === 0 && !error.includes(Name.slice(1));
  return isExpected ? undefined : `exited with code ${State.ExitCode}`;
}

async function storeTail(container: Docker.Container, hasTty: boolean, path: string): Promise<void> {
  const output = await container.logs({ stdout: true, stderr: true, tail: tailLines });
  // Dockerode parses output that happens to be JSON.
  const source = Readable.from(Buffer.isBuffer(output) ? output : JSON.stringify(output));
  const file = createWriteStream(path);
  if (hasTty) source.pipe(file);
  else {
    container.modem.demuxStream(source, file, file);
    source.on('end', () => file.end());
  }
  await finished(file);
}
