import { outsideSimulation } from '../current.ts';
import { type ImportModule, rewriteDynamicImports } from './transform.ts';

const key = Symbol.for('faultline.importers');

/**
 * Makes `import()` in the code for `eval` or `Function` use the loader of the calling module. Such code may see only
 * global variables, so it finds that loader through the process's `globalThis`.
 */
export function redirectImports(importModule: ImportModule, code: unknown): unknown {
  if (typeof code !== 'string' || !code.includes('import')) return code;
  const globals = globalThis as { [key]?: ImportModule[] };
  globals[key] ??= [];
  if (!globals[key].includes(importModule)) globals[key].push(importModule);
  const target = `globalThis[Symbol.for('${key.description}')][${globals[key].indexOf(importModule)}]`;
  return outsideSimulation(() => rewriteDynamicImports(code, target));
}
