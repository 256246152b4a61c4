import { type RunnerTask, type RunnerTestFile, TestRunner } from 'vitest';
import { leftOut } from './left-out.ts';

const patternsOf = (filepath: string): readonly RegExp[] =>
  Object.entries(leftOut).find(([name]) => filepath.endsWith(`/${name}.slow.test.ts`))?.[1] ?? [];

const namesIn = (task: RunnerTask): string[] =>
  task.type === 'suite' ? task.tasks.flatMap(namesIn) : [task.fullTestName];

/** Filters by name, because Vitest then counts the other tests as skipped. It does not count excluded files. */
export default class CiRunner extends TestRunner {
  /** Not `onCollectStart`, which Vitest does not await. */
  onBeforeCollect(paths: string[]): void {
    const exclusions = paths.flatMap(patternsOf).map(({ source }) => `(?!.*(?:${source}))`);
    this.config.testNamePattern = new RegExp(`^${exclusions.join('')}`);
  }

  /** After a test is renamed, its pattern is obsolete, and CI takes longer. */
  onCollected(files: RunnerTestFile[]): void {
    for (const file of files) {
      const names = namesIn(file);
      for (const pattern of patternsOf(file.filepath))
        if (!names.some((name) => pattern.test(name)))
          console.warn(`test/support/left-out.ts: ${pattern} matches no test of ${file.name}`);
    }
  }
}
