import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../../../support/errors.ts';
import { setting } from '../../../../support/settings.ts';

/** In the package, this is the directory of the whole bundle. */
const ownDirectory = dirname(fileURLToPath(import.meta.url));

/** A program needs something that would make the simulation depend on the host. The message names the calling line. */
export class Refusal extends UsageError {
  /** `what` completes "n1 ...". `advice` is the smallest change that avoids the refusal, such as "use bcryptjs". */
  constructor(who: string, what: string, place: string | undefined = callingLine(), advice?: string) {
    const remedy = `${advice ? `${advice}, or ` : ''}use ${setting('environment', 'local')}`;
    super(`cannot simulate: ${who} ${what}${place ? ` at ${place}` : ''}; ${remedy}`);
  }
}

/** The calls on the stack that led to `callee`, innermost first. */
export function callSites(callee: (...args: never[]) => unknown): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  Error.prepareStackTrace = (_, sites) => sites;
  const holder: { stack?: readonly NodeJS.CallSite[] } = {};
  Error.captureStackTrace(holder, callee);
  const sites = holder.stack!;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites;
}

export function fileOf(site: NodeJS.CallSite): string {
  const name = site.getFileName() ?? 'node:';
  return name.startsWith('file:') ? fileURLToPath(name) : name;
}

/** The file and line of the innermost call that is neither in Node nor in the runtime. */
export function callingLine(): string | undefined {
  for (const site of callSites(callingLine)) {
    const file = fileOf(site);
    if (!file.startsWith('node:') && !file.startsWith(ownDirectory))
      return `${shortPath(file)}:${site.getLineNumber()}`;
  }
  return undefined;
}

const shortPath = (file: string): string => /.*node_modules[/\\](.*)/.exec(file)?.[1] ?? relative('', file);
