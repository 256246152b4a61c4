/** The Compose file that starts the services of a project's copy under the tracer. */
import type { ContainerInspectInfo } from 'dockerode';
import { UsageError } from '../../support/errors.ts';
import { entrypointProgram } from '../engine/image-files.ts';
import { stateDirectory, toolboxDirectory, toolboxProgram } from '../engine/inside/toolbox-paths.ts';
import type { TracerSettings } from '../engine/tracer-calls.ts';
import { variablesIn } from '../engine/variables.ts';
import type { EntrypointSettings } from './inside/entrypoint.ts';

export interface TracedService {
  readonly service: string;
  /** Of a container that was created from the user's files, and so combines them with the image. */
  readonly inspection: ContainerInspectInfo;
  readonly settings: TracerSettings;
}

export function tracingOverrides(services: readonly TracedService[], toolbox: string): string {
  const file = {
    services: Object.fromEntries(services.map((one) => [one.service, overridesOf(one, toolbox)])),
    volumes: { [toolbox]: { external: true } },
  };
  // Compose would expand variables a second time.
  return JSON.stringify(file).replaceAll('$', () => '$$');
}

function overridesOf({ inspection, settings }: TracedService, toolbox: string): object {
  const { Path, Args, Config, HostConfig } = inspection;
  const preload = variablesIn(Config.Env).LD_PRELOAD;
  const given: EntrypointSettings = { ...settings, hasInput: Config.OpenStdin, preload };
  const mayTrace = (HostConfig.CapAdd ?? []).some((name: string) => name.endsWith('SYS_PTRACE'));
  return {
    entrypoint: [...toolboxProgram(entrypointProgram), JSON.stringify(given)],
    command: [Path, ...Args],
    init: true,
    stdin_open: true,
    tty: false,
    volumes: [`${toolbox}:${toolboxDirectory}:ro`, stateDirectory],
    ...(!mayTrace && { cap_add: ['SYS_PTRACE'] }),
    ...(preload && { environment: { LD_PRELOAD: '' } }),
  };
}

/** Undefined if none is given, and the container has no single volume of its own. @throws UsageError */
export function dataDirectoryOf(
  container: Pick<ContainerInspectInfo, 'Mounts'>,
  all: readonly Pick<ContainerInspectInfo, 'Mounts'>[],
  given: string | undefined,
): string | undefined {
  const writable = ({ Mounts }: typeof container) => Mounts.filter(({ RW, Source }) => RW && Source !== '');
  const others = all.filter((one) => one !== container).flatMap(writable);
  const isShared = ({ Source }: { readonly Source: string }): boolean => others.some((one) => one.Source === Source);
  if (given === undefined) {
    const own = writable(container).filter((mount) => mount.Type === 'volume' && !isShared(mount));
    return own.length === 1 ? own[0]?.Destination : undefined;
  }
  if (writable(container).some((mount) => mount.Destination === given && isShared(mount)))
    throw new UsageError(
      `compose.directory: several nodes write to ${given}, so one of them cannot lose its writes: give each node its own volume`,
    );
  return given;
}
