import { type RunnerTask, test } from 'vitest';

/** Whether `.ci/run` has asked for its fixed set of tests. Otherwise all tests run. */
const isCiSet = Boolean(process.env.FAULTLINE_CI_SET);

/** Of cases that repeat one code path, `.ci/run` runs every `parts`-th. The caller must report the others as skipped. */
export const isInShare = (index: number, parts: number): boolean => !isCiSet || index % parts === 0;

/** The tests in a suite that neither `-t` nor left-out.ts skips, so that its set-up can omit the work for the others. */
export function selectedTests(task: Readonly<RunnerTask>): Readonly<RunnerTask>[] {
  if (task.type === 'suite') return task.tasks.flatMap(selectedTests);
  return task.mode === 'run' ? [task] : [];
}

/** Like `test.each`, but skips the cases outside the share. */
export function eachInShare<Case>(cases: readonly Case[], parts: number) {
  return (name: string, run: (one: Case) => Promise<unknown>, timeout?: number): void => {
    for (const [at, one] of cases.entries())
      test.runIf(isInShare(at, parts)).for([one])(name, timeout ? { timeout } : {}, async () => {
        await run(one);
      });
  };
}
