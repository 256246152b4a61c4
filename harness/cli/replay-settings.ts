/** Applies the flags of `replay` to a stored run. */

import { existsSync, realpathSync } from 'node:fs';
import { basename, isAbsolute, join, relative, sep } from 'node:path';
import { withKnownSecrets } from '../config/secret-options.ts';
import { isSystemPath } from '../config/systems.ts';
import { plan, type RunRequest } from '../run/plan.ts';
import { UsageError } from '../support/errors.ts';
import { type Args, text, warn, warnIgnored } from './command.ts';
import { givenSettings } from './run-options.ts';

/** The flags that select a system, operations and faults. Only a seed needs them. */
export const recordedFlags = ['system', 'workload', 'nemesis', 'nodes', 'concurrency', 'rate', 'time-limit', 'swarm'];

/**
 * One command may replay runs of several systems, so a setting that does not fit this run causes only a warning.
 *
 * @throws UsageError if the run cannot be replayed even without these settings
 */
export function replayRequest(stored: RunRequest, name: string, args: Args): RunRequest {
  const system = systemFor(stored.system, text(args, 'system'));
  const ignored = recordedFlags.filter((flag) => flag !== 'system' || system !== args.system);
  warnIgnored(args, ignored, `'${name}' is replayed with its recorded system, operations and faults`);
  const { options = {}, bugs = [], isolation, requestTimeout, progressWithin, network } = givenSettings(args);
  const environment = text(args, 'environment') ?? stored.environment;
  let request: RunRequest = {
    ...withKnownSecrets(stored, options),
    system,
    environment,
    ...(network && { network }),
    ...(requestTimeout && { requestTimeout }),
    ...(progressWithin && { progressWithin }),
  };
  plan(request);
  function apply(flag: string, change: Partial<RunRequest>): void {
    try {
      request = plan({ ...request, ...change }).request;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      warn(`${flag} is ignored for '${name}': ${error.message}`);
    }
  }
  for (const [option, value] of Object.entries(options))
    apply(`--option ${option}`, { options: { ...request.options, [option]: value } });
  for (const bug of bugs) apply(`--bug ${bug}`, { bugs: [...new Set([...request.bugs, bug])] });
  if (isolation !== undefined) apply('--isolation', { isolation });
  return request;
}

/** `--system` names this checkout's copy of a system file. A run from another checkout would test that one. */
function systemFor(stored: string, given: string | undefined): string {
  if (!isSystemPath(stored)) return stored;
  if (given !== undefined && isSystemPath(given) && (basename(given) === basename(stored) || !existsSync(stored)))
    return given;
  const copy = isAbsolute(stored) && existsSync(stored) ? copyHere(stored) : undefined;
  if (copy !== undefined)
    warn(`the replay tests ${stored}; to test this directory, use faultline replay RUN --system ${copy}`);
  return stored;
}

/** Another file below the working directory, whose path is an end of this one. */
function copyHere(path: string): string | undefined {
  if (!relative('', path).startsWith('..')) return undefined;
  const parts = path.split(sep);
  const ends = parts.map((_, at) => join(...parts.slice(at))).slice(1);
  return ends.find((end) => existsSync(end) && realpathSync(end) !== realpathSync(path));
}
