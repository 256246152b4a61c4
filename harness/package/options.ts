import { join } from 'node:path';
import type { InputOptions, OutputOptions, Plugin } from 'rolldown';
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

const undiciClientId = '\0undici-client';

/** Undici's entry also loads `fetch`, caches, mocks and WebSockets, in every run and every client process. */
const undiciClient: Plugin = {
  name: 'undici-client',
  resolveId: (id, importer) =>
    id === 'undici' && importer?.startsWith(join(root, 'harness/client/')) ? undiciClientId : undefined,
  load: (id) =>
    id === undiciClientId
      ? `export { default as Client } from 'undici/lib/dispatcher/client.js';
         export { default as buildConnector } from 'undici/lib/core/connect.js';
         export { default as errors } from 'undici/lib/core/errors.js';`
      : undefined,
};

/** Every `check` loads the checkers, and the comments that name their files are 2% of that code. */
const withoutFileNames: Plugin = {
  name: 'without-file-names',
  renderChunk: (code) => code.replaceAll(/^\/\/(?:#region)? checkers\/\S+\n/gm, ''),
};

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
  plugins: [
    { name: 'programs', transform: (code, file) => withBundledPrograms(code, file) },
    undiciClient,
    withoutFileNames,
  ],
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
