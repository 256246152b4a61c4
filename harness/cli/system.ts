import { defaultSystemFile } from '../config/find.ts';
import { UsageError } from '../support/errors.ts';
import { type Command, flag, text, warnIgnored } from './command.ts';
import { clusterOptions, initCluster } from './init/cluster.ts';
import { checkable, checkSystems } from './system-check.ts';

/** `faultline system check FILE | init FILE`: validates or creates a system definition file. */
export const system: Command = {
  options: (argv) =>
    clusterOptions(argv)
      .positional('action', { choices: ['check', 'init'], describe: 'whether to test a system file or to write one' })
      .positional('file', {
        type: 'string',
        describe: 'a YAML file, or a TypeScript config; check also takes the name of a system',
        defaultDescription: "faultline.yaml, or system.yaml with --compose; for check, also the config's only system",
      })
      .option('environment', {
        type: 'string',
        defaultDescription: 'local, or docker for an image',
        choices: checkable.map(({ name }) => name),
        describe: 'check: where nodes run; it kills and pauses them',
      })
      .option('workload', {
        type: 'string',
        describe: 'init: the workload to draft (default: register); check: also try the operations of this workload',
      })
      .option('request-timeout', {
        type: 'string',
        describe: 'check: how long a client waits for a response, such as 5s',
      })
      .option('json', { type: 'boolean', describe: 'check: print JSON' }),
  async run(args) {
    const fromCompose = text(args, 'compose') !== undefined;
    if (fromCompose && args.action === 'check')
      throw new UsageError('--compose applies only to init; to check a Compose project, use --environment compose');
    const file = text(args, 'file');
    const workload = text(args, 'workload');
    if (args.action === 'init') {
      warnIgnored(args, ['environment', 'request-timeout', 'json'], 'it applies only to check');
      return initCluster(args, file ?? (fromCompose ? 'system.yaml' : defaultSystemFile));
    }
    warnIgnored(args, ['command', 'image'], 'it applies only to init');
    return checkSystems(file, {
      environment: text(args, 'environment'),
      workload,
      requestTimeout: text(args, 'request-timeout'),
      json: flag(args, 'json'),
    });
  },
};
