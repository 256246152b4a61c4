import { join } from 'node:path';
import type { InputOptions, OutputOptions } from 'rolldown';
import { root } from '../support/installation.ts';
import { codeSplitting } from './chunks.ts';
import { withBundledPrograms } from './programs.ts';

/**
 * These packages start their own processes, are optional, or few commands need them. ssh2, which Dockerode imports,
 * works without its two native addons, and so does pg.
 */
const externals = ['bullmq', 'fast-check', 'jiti', 'tinypool', 'vite', 'vitest', 'cpu-features', 'pg-native'];

/** Queues share the user's optional ioredis with BullMQ. Services need no installation, so they get a bundled copy. */
export const isExternal = (id: string, importer = ''): boolean =>
  externals.includes(id) || id.endsWith('.node') || (id === 'ioredis' && !importer.endsWith('redis/driver.ts'));

/** What all bundles of faultline have in common. */
export const bundlerOptions: InputOptions = {
  cwd: root,
  platform: 'node',
  external: (id, importer) => isExternal(id, importer),
  transform: {
    target: 'node20',
    // ssh2 reads it on import.
    define: { __dirname: 'import.meta.dirname' },
    // Node 20 lacks them.
    inject: {
      'Map.groupBy': [join(import.meta.dirname, 'group-by.ts'), 'mapGroupBy'],
      'Object.groupBy': [join(import.meta.dirname, 'group-by.ts'), 'objectGroupBy'],
    },
  },
  plugins: [{ name: 'programs', transform: (code, file) => withBundledPrograms(code, file) }],
};

/** Names and line breaks stay, for stack traces. */
export const outputOptions = (directory: string): OutputOptions => ({
  dir: directory,
  format: 'esm',
  codeSplitting: codeSplitting(),
  comments: { jsdoc: false },
  // A single character outside ASCII makes Node decode the whole file into two bytes per character.
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
});
