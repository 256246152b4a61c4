/** The entrypoint of a traced Compose service: `entrypoint SETTINGS COMMAND...`. Serves the harness on stdin and stdout. */
import { mkdirSync, readFileSync } from 'node:fs';
import { textOf } from '../../../support/process-scan.ts';
import { bootIdFile, stateDirectory } from '../../engine/inside/toolbox-paths.ts';
import { TracedNode } from '../../engine/inside/traced-node.ts';
import { serve, writeMessage } from '../../engine/serve.ts';
import type { TracerReport, TracerSettings } from '../../engine/tracer-calls.ts';
import { variablesIn } from '../../engine/variables.ts';
import { NewBoot } from '../../tracer/new-boot.ts';
import { ServiceProcess } from './service-process.ts';

export interface EntrypointSettings extends TracerSettings {
  readonly hasInput: boolean;
  /** The service's LD_PRELOAD, which must not apply to the toolbox. */
  readonly preload?: string | undefined;
}

export interface LastReport extends TracerReport {
  readonly kind: 'ended';
}

const [json = '', ...words] = process.argv.slice(2);
const settings = JSON.parse(json) as EntrypointSettings;
const { directory, hasInput, preload } = settings;
// The parent is the engine's init process, which has the variables of the service.
const variables = variablesIn(readFileSync(`/proc/${process.ppid}/environ`, 'utf8').split('\0'));
const bootId = textOf(`${stateDirectory}/${bootIdFile}`);

mkdirSync(directory, { recursive: true });
const traced = new TracedNode(settings, (): ServiceProcess => service, bootId === '' ? [] : [new NewBoot(bootId)]);
await traced.start();
const service = new ServiceProcess(traced, words, { ...variables, LD_PRELOAD: preload }, hasInput);
// The watchdog removes the project if the harness dies.
serve(traced.calls, () => undefined);
const exitCode = await service.exitCode();
// After a power loss or a disk error, the harness kills the container, so that no restart policy applies.
if (service.state !== 'gone') {
  writeMessage({ kind: 'ended', ...(await traced.calls.tracerReport()) } satisfies LastReport);
  process.exit(exitCode);
}
