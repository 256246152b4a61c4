/** Builds the images of a project's copy from their current sources, under names that only the copy uses. */
import type Docker from 'dockerode';
import type { Build } from '../../config/compose-builds.ts';
import type { Config } from '../../config/compose-config.ts';
import { defined } from '../../support/defined.ts';
import type { StateFile } from './project-state.ts';
import { ignoreStatus, restoreTags } from './release.ts';

/** By position, because a service's name need not be a valid image name. */
const imageName = (project: string, builds: readonly Build[], build: Build): string =>
  `${project}-${builds.indexOf(build) + 1}`;

/** Renames the built images, and drops their further tags. */
export function withCopyImages(config: Config, project: string, builds: readonly Build[]): Config {
  const services = { ...config.services };
  for (const build of builds)
    for (const name of build.users) {
      const service = defined(services[name], 'a build belongs to the services of its project');
      const { tags: _, ...untagged } = service.build ?? {};
      services[name] = {
        ...service,
        image: imageName(project, builds, build),
        ...(service.build && { build: untagged }),
        // Compose 1 does not know this field.
        ...(service.pull_policy !== undefined && { pull_policy: 'never' }),
      };
    }
  return { ...config, services };
}

interface BuildOptions {
  readonly engine: Docker;
  readonly file: StateFile;
  readonly builds: readonly Build[];
  /** Runs Compose on the copy, and passes on each line that it prints. */
  compose(args: readonly string[], onLine: (line: string) => void): Promise<void>;
}

export async function buildImages({ engine, file, builds, compose }: BuildOptions): Promise<void> {
  // The classic builder leaves an untagged image for each stage but the last, and for a build that fails.
  let isNewLayer = false;
  const noteLayer = (line: string): void => {
    if (line.startsWith('Step ')) isNewLayer = !/^Step \S+ : FROM /i.test(line);
    if (line.includes('---> Using cache')) isNewLayer = false;
    const container = /^ ---> Running in ([\da-f]{12})$/.exec(line)?.[1];
    if (container !== undefined) file.update({ buildContainers: [...(file.state.buildContainers ?? []), container] });
    const id = /^ ---> ([\da-f]{12})$/.exec(line)?.[1];
    if (id !== undefined && isNewLayer) file.update({ layers: [...(file.state.layers ?? []), id] });
  };
  const build = (some: readonly Build[]) =>
    compose(['build', '--force-rm', ...some.map(({ service }) => service)], noteLayer);
  // A Dockerfile finds its base only under the name in the file, so that name is borrowed until the builds end.
  for (const base of builds.filter(({ isBase }) => isBase)) {
    await build([base]);
    const name = base.image!;
    const previous = (await engine.getImage(name).inspect().catch(ignoreStatus(404)))?.Id;
    const borrowed = file.state.borrowedTags ?? [];
    if (!borrowed.some((tag) => tag.name === name)) file.update({ borrowedTags: [...borrowed, { name, previous }] });
    await engine.getImage(imageName(file.state.project, builds, base)).tag({ repo: name });
  }
  await build(builds.filter(({ isBase }) => !isBase));
  await restoreTags(engine, file.state);
  file.update({ borrowedTags: undefined });
}
