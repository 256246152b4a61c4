/** Applies the flags of `replay` to a stored run. */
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
  warnIgnored(args, recordedFlags, `'${name}' is replayed with its recorded system, operations and faults`);
  const { options = {}, bugs = [], isolation, requestTimeout, progressWithin } = givenSettings(args);
  const environment = text(args, 'environment') ?? stored.environment;
  let request: RunRequest = {
    ...stored,
    environment,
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
