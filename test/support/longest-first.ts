import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files in real time that take minutes. */
const longest = [
  'package/applications',
  'docs/tutorial',
  'race/suite',
  'hits/hits',
  'package/package',
  'derive/command',
  'plug-in/etcd',
  'crash/command',
  'plug-in/databases',
  'race/reduction',
  'tracer/servers',
  'runtime/contract-versions',
  'docs/pictures',
  'cli/exit-and-heal',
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
