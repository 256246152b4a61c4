/** Compares the containers of a joined project with the files that they were made from. */
import { readFileSync } from 'node:fs';
import type Docker from 'dockerode';
import { runSync } from '../../config/compose-command.ts';
import type { ResolvedCompose } from '../../config/compose-project.ts';
import { composeLabels } from '../../config/compose-services.ts';
import { isSourceFile } from '../../config/compose-sharing.ts';
import { changedFileIn, changedSourceOf, modifiedMs } from './changed-files.ts';
import { ignoreStatus } from './release.ts';

type Container = Docker.ContainerInspectInfo;

/** The label omits a suffix such as `-desktop.1`, and is empty for a development build. */
const releaseOf = (version = ''): string | undefined => /\d+\.\d+\.\d+/.exec(version)?.[0];

/** Returns a test of whether a container's configuration differs from that in the files. */
function configurationCheck({ project, definition }: ResolvedCompose): (container: Container) => string | undefined {
  if (definition === undefined) return () => undefined;
  const { call, files } = definition;
  const output = (...args: string[]): string => runSync(call.program, [...call.arguments, ...args], call).stdout ?? '';
  const hashes = output(`--project-name=${project}`, 'config', '--hash=*').split('\n');
  const version = releaseOf(output('version', '--short'));
  // From 2.22 until a fix in August 2026, `config --hash` leaves out the variables of `env_file`, unlike the label.
  const hasEnvFile = files.some((file) => /\benv_file\b/.test(readFileSync(file, 'utf8')));
  return ({ Config: { Labels }, Created }) => {
    const service = Labels[composeLabels.service];
    if (hashes.includes(`${service} ${Labels[composeLabels.configHash]}`)) return undefined;
    if (!hashes.some((line) => line.startsWith(`${service} `))) return 'Compose finds no such service in the files';
    // Versions of Compose hash the same configuration differently.
    const isSameVersion = releaseOf(Labels[composeLabels.version]) === version;
    if (isSameVersion && !hasEnvFile) return 'its configuration differs from that in the Compose files';
    const obstacle = isSameVersion ? 'the project uses env_file' : 'another version of Compose created its container';
    const changed = files.find((file) => modifiedMs(file) > Date.parse(Created));
    return changed === undefined
      ? `${obstacle}, so its configuration cannot be compared`
      : `${changed} changed after its container was created`;
  };
}

/** One sentence for each service that may run other code than its files describe. */
export async function outOfDate(
  engine: Docker,
  compose: ResolvedCompose,
  containers: readonly Container[],
  store: string,
): Promise<string[]> {
  const changedConfiguration = configurationCheck(compose);
  const changedImage = async ({ Image, Config }: Container): Promise<string | undefined> => {
    const image = await engine.getImage(Config.Image).inspect().catch(ignoreStatus(404));
    if (image?.Id !== Image) return `its container does not run the current image '${Config.Image}'`;
    const service = Config.Labels[composeLabels.service];
    const build = compose.definition?.builds.find(({ users }) => users.some((user) => user === service));
    // A build that is served from the cache only renews the tag.
    const { Created, Metadata } = image as { Created: string; Metadata?: { LastTagTime?: string } };
    const builtMs = Math.max(Date.parse(Created) || 0, Date.parse(Metadata?.LastTagTime ?? '') || 0);
    const changed = build && changedSourceOf(build, builtMs, store);
    return changed && `${changed} changed after its image was built`;
  };
  const changedMount = ({ Mounts, State }: Container): string | undefined => {
    const sinceMs = Date.parse(State.StartedAt);
    const changed = Mounts.filter(({ Type }) => Type === 'bind')
      .map(({ Source, RW }) =>
        changedFileIn(Source, { sinceMs, store, counts: (file) => isSourceFile(file) || (!RW && file === Source) }),
      )
      .find((file) => file !== undefined);
    return changed && `${changed} changed after its container started`;
  };
  const found = new Map<string, string>();
  for (const container of containers) {
    const service = container.Config.Labels[composeLabels.service]!;
    if (found.has(service)) continue;
    const reason = (await changedImage(container)) ?? changedConfiguration(container) ?? changedMount(container);
    if (reason !== undefined) found.set(service, `the service '${service}' may be out of date: ${reason}`);
  }
  return [...found.values()];
}
