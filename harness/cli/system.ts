import { networks } from '../config/request.ts';
import { unknownName } from '../support/errors.ts';
import { type Command, flag, requiredText, text } from './command.ts';
import { givenNetwork, networkOption } from './run-options.ts';
import { checkable, checkSystems } from './system-check.ts';

/** `faultline system check FILE`: starts a system, and finds the mistakes in its file. */
export const system: Command = {
  options: (argv) =>
    argv
      .positional('action', { type: 'string', describe: 'check' })
      .positional('file', {
        type: 'string',
        describe: 'a YAML file, a TypeScript config, or the name of a system',
        defaultDescription: "faultline.yaml, or the config's only system",
      })
      .option('environment', {
        type: 'string',
        defaultDescription: 'local, or docker for an image',
        choices: checkable.map(({ name }) => name),
        describe: 'where nodes run; it kills and pauses them',
      })
      .option('network', { ...networkOption, choices: networks })
      .option('workload', {
        type: 'string',
        describe: 'also try the operations of this workload',
      })
      .option('request-timeout', {
        type: 'string',
        describe: 'how long a client waits for a response, such as 5s',
      })
      .option('json', { type: 'boolean', describe: 'print JSON' }),
  async run(args) {
    const action = requiredText(args, 'action');
    if (action !== 'check') throw unknownName('action', action, ['check']);
    return checkSystems(text(args, 'file'), {
      environment: text(args, 'environment'),
      network: givenNetwork(args),
      workload: text(args, 'workload'),
      requestTimeout: text(args, 'request-timeout'),
      json: flag(args, 'json'),
    });
  },
};
