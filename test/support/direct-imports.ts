/**
 * Resolves the imports among faultline's sources before Vitest's hook sees them. That hook sends each of thousands of
 * imports to the main process, again for every test file. Cost: in watch mode, a slow test is repeated only for the
 * sources that tests import directly.
 */
import { registerHooks } from 'node:module';

const sources = ['checkers', 'harness', 'nemesis', 'system-under-test'].map(
  (directory) => new URL(`../../${directory}/`, import.meta.url).href,
);

registerHooks({
  resolve(specifier, context, next) {
    const { parentURL } = context;
    if (!/^\.\.?\/.*\.ts$/.test(specifier) || !sources.some((directory) => parentURL?.startsWith(directory)))
      return next(specifier, context);
    return { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true };
  },
});
