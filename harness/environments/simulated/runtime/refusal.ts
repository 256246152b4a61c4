import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../../support/errors.ts';

/** In the package, this is the directory of the whole bundle. */
const ownDirectory = dirname(fileURLToPath(import.meta.url));

/** A program needs something that would make the simulation depend on the host. The message names the calling line. */
export class Refusal extends UsageError {
  /** `what` completes "n1 ...". `advice` is the smallest change that avoids the refusal, such as "use bcryptjs". */
  constructor(who: string, what: string, place: string | undefined = callingLine(), advice?: string) {
    const remedy = `${advice ? `${advice}, or ` : ''}use --environment local`;
    super(`cannot simulate: ${who} ${what}${place ? ` at ${place}` : ''}; ${remedy}`);
  }
}

/** The file and line of the innermost call that is neither in Node nor in the runtime. */
export function callingLine(): string | undefined {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error('stack').stack as unknown as readonly NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  for (const site of sites) {
    const name = site.getFileName() ?? 'node:';
    const file = name.startsWith('file:') ? fileURLToPath(name) : name;
    if (!file.startsWith('node:') && !file.startsWith(ownDirectory))
      return `${shortPath(file)}:${site.getLineNumber()}`;
  }
  return undefined;
}

const shortPath = (file: string): string => /.*node_modules[/\\](.*)/.exec(file)?.[1] ?? relative('', file);
