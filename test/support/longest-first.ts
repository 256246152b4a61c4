import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files in real time that take a minute or more, by the durations that `.ci/run` prints. */
const longest = [
  'package/applications.third-party',
  'docs/tutorial',
  'race/suite',
  'jobs/suite',
  'campaign/suspects',
  'hits/hits',
  'tests/own-tests',
  'designs/designs',
  'docker/images',
  'attribution/late-work',
  'derive/command',
  'safety/private-files',
  'environments/docker',
  'package/package',
  'package/without-extensions',
  'tracking/sql',
  'store/stored-examples',
  'plug-in/etcd',
  'ssh/restore',
  'secrets/planted',
  'run/speed',
  'run/late-recovery',
  'kept/commands',
  'crash-points/search/command',
  'replay/command',
  'compose/project',
  'plug-in/databases.third-party',
  'race/command',
  'tracer/servers',
  'runtime/contract-versions.third-party',
];

/** A clean clone has no recorded durations, and Vitest then starts the largest files first, which are not the longest. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isNamed = (name: string, { moduleId }: TestSpecification): boolean =>
      moduleId.endsWith(`/${name}.slow.test.ts`);
    const first = longest.flatMap((name) => files.filter((file) => isNamed(name, file)));
    const sorted = [...new Set([...first, ...(await super.sort(files))])];
    // A shared process ends when a file of another project is next.
    return [...Map.groupBy(sorted, ({ project }) => project.name).values()].flat();
  }
}
