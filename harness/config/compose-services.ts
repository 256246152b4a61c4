/** Reads the services of a Compose project, from its files or its containers. Nothing that may be secret is kept. */
import { basename, dirname, isAbsolute, relative, resolve } from 'node:path';
import { EnvironmentError } from '../support/errors.ts';
import { oneLine } from '../support/terminal.ts';
import { type Build, buildsOf } from './compose-builds.ts';
import { type ComposeCall, runSync } from './compose-command.ts';
import { composeSetting, type Port, readConfig } from './compose-config.ts';
import { type Connection, connectionsOf, type ShareList } from './compose-sharing.ts';

export interface Service {
  readonly name: string;
  /** The numbers that Compose gives to its containers. */
  readonly replicas: readonly number[];
  /** TCP ports inside the containers. */
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  readonly dependsOn: readonly string[];
  readonly isOneShot: boolean;
  readonly image?: string;
}

/** Compose 1 and its successors set the same labels. */
export const composeLabels = {
  project: 'com.docker.compose.project',
  service: 'com.docker.compose.service',
  replica: 'com.docker.compose.container-number',
  oneOff: 'com.docker.compose.oneoff',
  directory: 'com.docker.compose.project.working_dir',
  files: 'com.docker.compose.project.config_files',
  configHash: 'com.docker.compose.config-hash',
  version: 'com.docker.compose.version',
  dependsOn: 'com.docker.compose.depends_on',
} as const;

/** Compose 1 prints some ports as `[IP:][PUBLISHED:]TARGET[/PROTOCOL]`. */
export function tcpPorts(ports: readonly Port[] = []): number[] {
  const texts = ports.map((port) =>
    typeof port === 'object' ? `${port.target}/${port.protocol ?? 'tcp'}` : `${port}`,
  );
  const targets = texts.flatMap((text) => {
    const [, first, last = first] = /(?:^|:)(\d+)(?:-(\d+))?(?:\/tcp)?$/.exec(text) ?? [];
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at);
  });
  return [...new Set(targets)].sort((a, b) => a - b);
}

interface ConfiguredProject {
  readonly name: string;
  readonly services: readonly Service[];
  readonly builds: readonly Build[];
  /** Those of a copy. May call Compose again. @throws UsageError */
  connections(share: ShareList): Connection[];
}

/** @throws UsageError if Compose rejects the files */
export function configuredProject(call: ComposeCall, profiles: readonly string[]): ConfiguredProject {
  const config = readConfig(call, profiles);
  const all = Object.entries(config.services);
  const awaited = all.flatMap(([, { depends_on = {} }]) =>
    Object.entries(depends_on).flatMap(([name, { condition }]) =>
      condition === 'service_completed_successfully' ? [name] : [],
    ),
  );
  const services = all.map(([name, { image, ports, expose, restart, scale, deploy, depends_on = [] }]) => ({
    name,
    replicas: Array.from({ length: Number(scale ?? deploy?.replicas ?? 1) }, (_, at) => at + 1),
    published: tcpPorts(ports),
    exposed: tcpPorts(expose),
    dependsOn: Array.isArray(depends_on) ? depends_on : Object.keys(depends_on),
    isOneShot: awaited.includes(name) || (restart === 'no' && (ports ?? expose) === undefined),
    ...(image === undefined ? {} : { image }),
  }));
  const derived = composeSetting(call, 'COMPOSE_PROJECT_NAME') ?? basename(call.directory);
  const name = config.name ?? derived.toLowerCase().replaceAll(/[^-_a-z\d]/g, '');
  // Only another project name shows whether `shop_data` is derived from `shop` or written in the file.
  const connections = (share: ShareList) =>
    connectionsOf(config.name === undefined ? config : readConfig(call, profiles, 'faultline-copy'), share);
  return { name, services, builds: buildsOf(all), connections };
}

export interface ProjectContainer {
  readonly service: string;
  readonly replica: number;
  /** As the engine reports it, such as `running`, `paused` or `exited`. */
  readonly status: string;
  readonly exitCode: number;
  readonly directory: string | undefined;
  /** The Compose files that it was created from. */
  readonly files: readonly string[];
  /** The paths and volumes that it may write to, and its networks. */
  readonly uses: readonly string[];
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  readonly dependsOn: readonly string[];
}

interface Inspection {
  readonly State: { readonly Status: string; readonly ExitCode: number };
  readonly Config: { readonly Labels: Readonly<Record<string, string>>; readonly ExposedPorts?: object };
  readonly HostConfig: { readonly PortBindings?: object };
  readonly Mounts?: readonly { readonly Name?: string; readonly Source: string; readonly RW: boolean }[];
  readonly NetworkSettings?: { readonly Networks?: object };
}

/** Compose 1 records paths as they were typed, but not where. The first file is in the project's directory. */
function filesIn(labels: Readonly<Record<string, string>>): string[] {
  const files = labels[composeLabels.files]?.split(',') ?? [];
  const directory = labels[composeLabels.directory] ?? '';
  const base = files.length === 0 || isAbsolute(files[0]!) ? '.' : dirname(files[0]!);
  return files.map((file) => (isAbsolute(file) ? file : resolve(directory, relative(base, file))));
}

/** Uses the Docker CLI, because planning is synchronous. Omits the containers of `compose run`. */
export function containersOf(project: string): ProjectContainer[] {
  const filters = [`${composeLabels.project}=${project}`, `${composeLabels.oneOff}=False`];
  const ids = docker(['ps', '--all', '--quiet', ...filters.map((label) => `--filter=label=${label}`)]).match(/\w+/g);
  if (ids === null) return [];
  return (JSON.parse(docker(['container', 'inspect', ...ids])) as Inspection[]).map(
    ({ State, Config: { Labels, ExposedPorts }, HostConfig, Mounts = [], NetworkSettings }) => ({
      service: Labels[composeLabels.service]!,
      replica: Number(Labels[composeLabels.replica]),
      status: State.Status,
      exitCode: State.ExitCode,
      directory: Labels[composeLabels.directory],
      files: filesIn(Labels),
      uses: [
        ...Mounts.filter(({ RW }) => RW).flatMap(({ Name, Source }) => [Name ?? [], Source].flat()),
        ...Object.keys(NetworkSettings?.Networks ?? {}),
      ],
      published: tcpPorts(Object.keys(HostConfig.PortBindings ?? {})),
      exposed: tcpPorts(Object.keys(ExposedPorts ?? {})),
      // A list of `SERVICE:CONDITION:RESTART`. Compose 1 does not set it.
      dependsOn: Labels[composeLabels.dependsOn]?.match(/(?<=^|,)[^:,]+/g) ?? [],
    }),
  );
}

function docker(args: readonly string[]): string {
  const { status, stdout, stderr, error } = runSync('docker', args);
  if (status === 0) return stdout;
  throw new EnvironmentError(
    `cannot list the project's containers with 'docker': ${error?.message ?? oneLine(stderr)}`,
  );
}
