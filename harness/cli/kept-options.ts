/** The options that `keep`, `test`, `replay` and `campaign` share. */

import type { RunRequest } from '../run/plan.ts';
import { defaultAcceptedFile } from '../store/accepted-file.ts';
import type { Args } from './command.ts';
import { replayRequest } from './replay-settings.ts';
import { networkOption } from './run-options.ts';

export const acceptFileOption = {
  type: 'string',
  defaultDescription: defaultAcceptedFile,
  describe: 'the file that lists the accepted findings',
} as const;

export const kindOption = {
  type: 'string',
  defaultDescription: 'the first that is not accepted',
  describe: "of a run with several kinds of violation, the one to shrink, such as 'lost write'",
} as const;

export const settingOptions = {
  option: { type: 'string', describe: 'replace an option of the system: NAME=VALUE' },
  environment: { type: 'string', describe: 'where nodes run, as for run; default: as in each finding' },
  network: { ...networkOption, defaultDescription: 'as in each finding' },
} as const;

/** A kept finding brings its own workload and faults, so only these flags apply to it. */
export const keptSettings =
  ({ option, environment, network, bug }: Args) =>
  (request: RunRequest, name: string): RunRequest =>
    replayRequest(request, name, { option, environment, network, bug });
