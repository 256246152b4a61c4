import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files in real time that take a minute or more, by the durations that `.ci/run` prints. */
const longest = [
  'package/applications',
  'tests/own-tests',
  'docs/tutorial',
  'campaign/suspects',
  'jobs/suite',
  'race/suite',
  'attribution/late-work',
  'docker/images',
  'hits/hits',
  'derive/command',
  'replay/command',
  'package/package',
  'plug-in/etcd',
  'run/speed',
  'run/late-recovery',
  'tracer/servers',
  'environments/docker',
  'kept/commands',
  'designs/designs',
  'compose/project',
  'ssh/restore',
  'crash/command',
  'plug-in/databases',
  'race/command',
  'tracking/sql',
  'race/reduction',
  'runtime/contract-versions',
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
