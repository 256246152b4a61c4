import { relative } from 'node:path';
import { configInUse, configPath } from '../../config/in-use.ts';
import { defined } from '../../support/defined.ts';
import { UsageError } from '../../support/errors.ts';
import { asList } from '../../support/one-or-more.ts';
import { type Matrix, parseCampaign } from './campaign-file.ts';

/**
 * Returns the config file's campaign in the form of a campaign file, or undefined if it has none. @throws UsageError
 */
export function configCampaign(): readonly Matrix[] | undefined {
  const { campaign, systemNames: systems = [] } = configInUse();
  if (campaign === undefined) return undefined;
  const own = systems.length === 0 ? {} : { systems };
  const matrices = asList(campaign).map(({ timeLimit, requestTimeout, progressWithin, ...given }) => ({
    ...own,
    ...given,
    ...(timeLimit === undefined ? {} : { 'time-limit': timeLimit }),
    ...(requestTimeout === undefined ? {} : { 'request-timeout': requestTimeout }),
    ...(progressWithin === undefined ? {} : { 'progress-within': progressWithin }),
  }));
  const path = relative('', defined(configPath(), 'a config with a campaign has a path'));
  try {
    return parseCampaign(JSON.stringify(matrices), path);
  } catch (error) {
    // The position refers to the JSON generated above, so it is meaningless to the user.
    throw new UsageError((error as Error).message.replace(/^(.*?):1:\d+: /, 'config file $1: campaign: '), {
      cause: error,
    });
  }
}
