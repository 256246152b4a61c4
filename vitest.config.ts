import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { FileDurations } from './test/support/file-durations.ts';
import { LongestFirst } from './test/support/longest-first.ts';
import { StuckFiles } from './test/support/stuck-files.ts';

const long = 'test/**/*.long.test.ts';
const isolated = 'test/**/*.isolated.test.ts';
/** These need Vite's loader, as `vi.mock` does. */
const vite = 'test/**/*.vite.test.ts';
const slow = 'test/**/*.slow.test.ts';
const isolatedSlow = 'test/**/*.isolated.slow.test.ts';

const seeded = 'test/support/seed-properties.ts';
const globalSetup = 'test/support/slow-setup.ts';
/** Node's own loader runs the sources about a quarter faster than Vite's, which wraps every import in a getter. */
const experimental = { viteModuleRunner: false };
/** Sharing processes saves the startup, imports and compilation for each file. */
const sharedProcess = { isolate: false, setupFiles: seeded, experimental };
const sharedSlowProcess = { ...sharedProcess, globalSetup, setupFiles: ['test/support/shared-process.ts', seeded] };
const ownProcess = { globalSetup, setupFiles: ['test/support/direct-imports.ts', seeded], experimental };

const project = (test: NonNullable<TestProjectInlineConfiguration['test']>): TestProjectInlineConfiguration => ({
  extends: true,
  test,
});

export default defineConfig({
  // The examples import faultline by its name.
  resolve: { tsconfigPaths: true },
  test: {
    // The file name chooses the project. `npm test` runs the first, and `npm run test:slow` the others.
    projects: [
      project({
        name: 'quick',
        include: ['test/**/*.test.ts'],
        exclude: [long, isolated, vite, slow],
        ...sharedProcess,
      }),
      project({ name: 'long', include: [long], ...sharedSlowProcess }),
      project({ name: 'isolated', include: [isolated], ...ownProcess }),
      project({ name: 'vite', include: [vite, 'examples/**/*.test.ts'] }),
      project({
        name: 'slow',
        include: [slow],
        exclude: [isolatedSlow],
        maxConcurrency: 2,
        ...sharedSlowProcess,
      }),
      project({ name: 'isolated-slow', include: [isolatedSlow], maxConcurrency: 2, ...ownProcess }),
    ],
    exclude: ['**/node_modules/**'],
    tags: [{ name: 'nightly', description: 'The selections `ci` and `changed` leave it out.' }],
    // Only catches hangs: on a busy machine a real cluster can take ten times as long as usual.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    maxWorkers: availableParallelism(),
    sequence: { sequencer: LongestFirst },
    reporters: ['minimal', 'json', new StuckFiles(), new FileDurations()],
    outputFile: 'node_modules/.cache/test-results/quick.json',
    coverage: {
      include: ['{checkers,harness,nemesis,system-under-test}/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json-summary'],
    },
  },
});
