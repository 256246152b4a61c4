import { printable } from '../support/terminal.ts';
import { composeEnvironment } from './compose/compose.ts';
import { dockerEnvironment } from './docker/docker.ts';
import type { Environment } from './environment.ts';
import { externalEnvironment } from './external/external.ts';
import { localEnvironment } from './local/local.ts';
import { simulatedEnvironment } from './simulated/simulated.ts';
import { sshEnvironment } from './ssh/ssh.ts';

const notify = (line: string): void => void process.stderr.write(`${printable(line)}\n`);

/** Creates a new environment. The plan has already validated the name. */
export function createEnvironment(name: string): Environment {
  switch (name) {
    case 'local':
      return localEnvironment({ notify });
    case 'docker':
      return dockerEnvironment(notify);
    case 'compose':
      return composeEnvironment(notify);
    case 'ssh':
      return sshEnvironment(notify);
    case 'external':
      return externalEnvironment();
    case 'simulated':
      return simulatedEnvironment();
    default:
      throw new RangeError(`unknown environment '${name}'`);
  }
}
