/** Starts the services of a project's copy under the tracer. */
import type { ContainerInspectInfo } from 'dockerode';
import { type Config, type ConfiguredService, escaped } from '../../config/compose-config.ts';
import { defined } from '../../support/defined.ts';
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

export function withTracing(config: Config, traced: readonly TracedService[], toolbox: string): Config {
  const changed = traced.map((one) => {
    const service = defined(config.services[one.service], 'a node belongs to a service of its project');
    return [one.service, { ...service, ...overridesOf(service, one, toolbox) }];
  });
  return {
    ...config,
    services: { ...config.services, ...Object.fromEntries(changed) },
    volumes: { ...config.volumes, [toolbox]: { external: true } },
  };
}

function overridesOf(service: ConfiguredService, { inspection, settings }: TracedService, toolbox: string): object {
  const { volumes = [], cap_add = [], environment } = service;
  const { Path, Args, Config } = inspection;
  const preload = variablesIn(Config.Env).LD_PRELOAD;
  const given: EntrypointSettings = { ...settings, hasInput: Config.OpenStdin, preload };
  const mayTrace = cap_add.some((name) => name.endsWith('SYS_PTRACE'));
  return {
    entrypoint: [...toolboxProgram(entrypointProgram), JSON.stringify(given)].map(escaped),
    command: [Path, ...Args].map(escaped),
    init: true,
    stdin_open: true,
    tty: false,
    volumes: [...volumes, `${toolbox}:${toolboxDirectory}:ro`, stateDirectory],
    ...(!mayTrace && { cap_add: [...cap_add, 'SYS_PTRACE'] }),
    ...(preload && { environment: { ...environment, LD_PRELOAD: '' } }),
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
