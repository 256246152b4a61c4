import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Files that take minutes. Those that compute alternate with those that mostly wait, so that they do not starve each other. */
const longest = [
  'docs/tutorial',
  'compose/project',
  'ssh/restore',
  'package/applications',
  'environments/docker',
  'cli/exit-and-heal',
  'race/suite',
  'hits/hits',
  'package/package',
  'plug-in/leases',
  'plug-in/etcd',
  'docs/commands',
  'plug-in/databases',
  'plug-in/ready-to-run',
  'docs/first-example',
  'race/invariance',
];

/** A clean clone has no recorded durations, and Vitest then starts the largest files first, which are not the longest. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isNamed = (name: string, { moduleId }: TestSpecification): boolean =>
      ['slow', 'long'].some((tier) => moduleId.endsWith(`/${name}.${tier}.test.ts`));
    const first = longest.flatMap((name) => files.filter((file) => isNamed(name, file)));
    return [...new Set([...first, ...(await super.sort(files))])];
  }
}
