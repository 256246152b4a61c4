import { readFileSync } from 'node:fs';
import { outsideSimulation } from './current.ts';
import { callSites, fileOf } from './refusal.ts';

/**
 * Whether the caller of `trap` assigns to the undeclared variable `name` in strict mode. V8 omits its own check when the
 * global object inherits from a proxy, and reports `root.name = …` in the same way, so the source line decides.
 */
export function isStrictAssignment(name: string, trap: (...args: never[]) => unknown): boolean {
  const [site] = callSites(trap);
  // A call site hides its function in strict mode.
  if (site === undefined || site.getFunction() !== undefined || !/^[\w$]+$/.test(name)) return false;
  const variable = name.replaceAll('$', '\\$');
  try {
    const line = outsideSimulation(() => readFileSync(fileOf(site), 'utf8')).split('\n')[site.getLineNumber()! - 1]!;
    const isAssigned = new RegExp(`(?<![\\w$])${variable}(\\s*([,\\]}][^=]*)?=[^=>]|\\s*=$|\\s+(of|in)\\b)`).test(line);
    return isAssigned && !new RegExp(`[.'"]${variable}(?![\\w$])|[\\w$)]\\[[^=]*\\]\\s*=[^=]`).test(line);
  } catch {
    return false; // code without a file
  }
}
