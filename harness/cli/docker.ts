import { exitCodes } from '../support/exit-codes.ts';
import { type Command, text } from './command.ts';

/** `faultline docker build`: builds the node image. `run` builds it automatically if it is missing or outdated. */
export const docker: Command = {
  options: (argv) =>
    argv
      .positional('build', {
        choices: ['build'],
        describe: 'build the image; run also does so if it is missing or outdated',
      })
      .option('base', { type: 'string', describe: 'base image; default: a local image, or else one is pulled' }),
  async run(args) {
    const { buildImage, engine } = await import('../environments/engine/image.ts');
    const print = (line: string) => process.stdout.write(`${line}\n`);
    const tag = await buildImage(await engine(), print, { base: text(args, 'base') });
    print(`${tag} is ready, also tagged as faultline-node`);
    return exitCodes.pass;
  },
};
