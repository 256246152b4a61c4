import { defineConfig } from 'vitest/config';

/** Inside the emulated machine: one process, and no bundle, because loading code is slow there. */
export default defineConfig({
  test: {
    include: ['test/harness/environments/tracer/*.test.ts'],
    setupFiles: 'test/support/seed-properties.ts',
    experimental: { viteModuleRunner: false },
    isolate: false,
    maxWorkers: 1,
    testTimeout: 600_000,
    reporters: 'verbose',
  },
});
