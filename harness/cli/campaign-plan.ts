import type { PlannedCampaign } from '../campaign/plan.ts';
import { commandOfJob } from '../extensions/web-apps/jobs/jobs.ts';
import { counted, shellCommand } from '../support/format.ts';
import { printable } from '../support/terminal.ts';
import { logToStderr, warn } from './command.ts';

/** `campaign --plan`: one command or JSON object for each run. Starts nothing. */
export function printPlan({ runs, warnings, command }: PlannedCampaign, json: boolean, isMeasured: boolean): void {
  for (const line of warnings) warn(line);
  for (const { plan } of runs) {
    const words = commandOfJob(plan);
    const line = json ? JSON.stringify({ ...plan.request, command: words }) : shellCommand(words);
    process.stdout.write(`${printable(line)}\n`);
  }
  logToStderr(`${counted(runs.length, 'run')} of ${shellCommand(command)}`);
  if (isMeasured) logToStderr('the campaign will measure the system, and fit the times, the load and the speed to it');
}
