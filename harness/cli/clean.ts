import { resolve } from 'node:path';
import { environments } from '../environments/catalogue.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { printable } from '../support/terminal.ts';
import { cleanFaults } from './clean-faults.ts';
import { type Command, logToStderr, requiredText } from './command.ts';
import { storeOption } from './store-option.ts';

/** `faultline clean`: heals the faults and kills the processes that a killed harness left behind, and nothing else. */
export const clean: Command = {
  options: storeOption,
  async run(args) {
    const store = resolve(requiredText(args, 'store'));
    const faults = await cleanFaults(store);
    for (const warning of faults.warnings) logToStderr(`faultline: ${warning}`);
    const lines = [...faults.lines];
    let { isHealed } = faults;
    // An environment may use those before it, as the helper containers of Compose use Docker.
    for (const environment of environments.toReversed()) {
      const { lines: cleaned = [], errors = [] } = (await environment.clean?.(store)) ?? {};
      lines.push(...cleaned);
      for (const error of errors) logToStderr(`faultline: ${error}`);
      isHealed &&= errors.length === 0;
    }
    process.stdout.write(`${printable(lines.join('\n') || 'nothing to clean')}\n`);
    return isHealed ? exitCodes.pass : exitCodes.error;
  },
};
