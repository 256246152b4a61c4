import { defaultSystemFile } from '../config/find.ts';
import { networks } from '../config/request.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { type Command, flag, requiredText, text, warnIgnored } from './command.ts';
import { clusterOptions, initCluster } from './init/cluster.ts';
import { givenNetwork, networkOption } from './run-options.ts';
import { checkable, checkSystems } from './system-check.ts';

/** `faultline system check FILE`. The released `system init`, which `init` replaces, still works, but the help omits it. */
export const system: Command = {
  options: (argv) =>
    clusterOptions(argv)
      .options({ command: { hidden: true }, image: { hidden: true }, compose: { hidden: true } })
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
    if (action !== 'check' && action !== 'init') throw unknownName('action', action, ['check']);
    const fromCompose = text(args, 'compose') !== undefined;
    if (fromCompose && action === 'check')
      throw new UsageError(
        'to check a Compose project, use --environment compose; only faultline init takes --compose',
      );
    const file = text(args, 'file');
    const workload = text(args, 'workload');
    if (action === 'init') {
      warnIgnored(args, ['environment', 'network', 'request-timeout', 'json'], 'it applies only to check');
      return initCluster(args, file ?? (fromCompose ? 'system.yaml' : defaultSystemFile));
    }
    warnIgnored(args, ['command', 'image'], 'it applies only to init');
    return checkSystems(file, {
      environment: text(args, 'environment'),
      network: givenNetwork(args),
      workload,
      requestTimeout: text(args, 'request-timeout'),
      json: flag(args, 'json'),
    });
  },
};
