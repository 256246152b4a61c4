import { defineConfig } from 'vitest/config';
import { LongestFirst } from './test/support/longest-first.ts';
import { StuckFiles } from './test/support/stuck-files.ts';

const slow = 'test/**/*.slow.test.ts';
const long = 'test/**/*.long.test.ts';
/** These measure memory, or change state that a process has only once. */
const isolated = ['test/**/*.isolated.test.ts', 'examples/**/*.test.ts'];

/** Node's own loader runs the sources about a quarter faster than Vite's, which wraps every import in a getter. */
const nodeLoader = { experimental: { viteModuleRunner: false } };
/** Sharing processes saves the startup, imports and compilation for each file. */
const sharing = { isolate: false, ...nodeLoader };

export default defineConfig({
  // The examples import faultline by its name.
  resolve: { tsconfigPaths: true },
  test: {
    // The file name chooses the project. `npm test` runs the first two, and `npm run test:slow` the others.
    projects: [
      { extends: true, test: { name: 'isolated', include: isolated } },
      {
        extends: true,
        test: {
          name: 'shared',
          include: ['test/**/*.test.ts'],
          exclude: [slow, long, ...isolated, '**/node_modules/**'],
          ...sharing,
        },
      },
      {
        extends: true,
        test: {
          name: 'slow',
          include: [slow],
          exclude: ['**/node_modules/**'],
          ...(process.env.FAULTLINE_CI_SET && { runner: 'test/support/ci-runner.ts' }),
          globalSetup: 'test/support/slow-setup.ts',
          setupFiles: 'test/support/direct-imports.ts',
          ...nodeLoader,
        },
      },
      { extends: true, test: { name: 'slow-shared', include: [long], ...sharing } },
    ],
    // Only catches hangs: on a busy machine a real cluster can take ten times as long as usual.
    testTimeout: 240_000,
    hookTimeout: 240_000,
    // One more than the two cores of usual machines, since tests of real clusters wait for much of their time.
    maxWorkers: 3,
    // Only tests that wait for other processes are marked concurrent.
    maxConcurrency: 3,
    sequence: { sequencer: LongestFirst },
    reporters: ['default', 'json', new StuckFiles()],
    outputFile: 'node_modules/.cache/test-results.json',
    coverage: {
      include: ['{checkers,harness,nemesis,system-under-test}/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'json-summary'],
    },
  },
});
