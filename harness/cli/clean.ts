import { resolve } from 'node:path';
import { cleanCompose } from '../environments/compose/release.ts';
import { cleanDocker } from '../environments/docker/containers.ts';
import { engine } from '../environments/docker/image.ts';
import { clean as cleanLocal, formatCleanResult } from '../environments/local/clean.ts';
import { liveDirectoryOf } from '../environments/local/live-registry.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { printable } from '../support/terminal.ts';
import { cleanFaults } from './clean-faults.ts';
import { type Command, logToStderr, text } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline clean`: heals the faults and kills the processes that a killed harness left behind, and nothing else. */
export const clean: Command = {
  options: storeOption,
  async run(args) {
    const store = resolve(text(args, 'store')!);
    const faults = await cleanFaults(store);
    for (const warning of faults.warnings) logToStderr(`faultline: ${warning}`);
    // Without a Docker engine there are no containers to remove.
    const docker = await engine().catch(() => undefined);
    const projects = await cleanCompose(docker);
    for (const error of projects.errors) logToStderr(`faultline: ${error}`);
    const runs = docker === undefined ? [] : await cleanDocker(docker);
    const lines = [
      ...faults.lines,
      ...projects.lines,
      ...runs.map((run) => `run ${run}: removed its containers and its network`),
    ];
    const local = cleanLocal(liveDirectoryOf(store));
    if (lines.length === 0 || Object.values(local).some((found) => found.length > 0))
      lines.push(...formatCleanResult(local));
    process.stdout.write(`${printable(lines.join('\n'))}\n`);
    return faults.isHealed && projects.errors.length === 0 ? exitCodes.pass : exitCodes.error;
  },
};
