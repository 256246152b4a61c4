/** `faultline init [PATH]` writes a system file: for a cluster, or for the project in a directory. */
import { dirname, join } from 'node:path';
import type { Options } from 'yargs';
import type { OperationName } from '../../../system-under-test/define/operation-forms.ts';
import { defaultSystemFile } from '../../config/find.ts';
import { extensions } from '../../extensions/index.ts';
import { UsageError } from '../../support/errors.ts';
import { isModulePath } from '../../support/module-file.ts';
import { isDirectory } from '../../support/paths.ts';
import { type Args, type Command, text, warnIgnored } from '../command.ts';
import { clusterOptions, initCluster, operationsOf } from './cluster.ts';

/** Drafts a system file from the files of a project, if no flag describes a cluster. */
export interface ProjectDrafter {
  readonly subject: string;
  readonly options: Readonly<Record<string, Options>>;
  /**
   * Resolves to the exit code. With the `operations` of a workload, it drafts only a service on a database, and
   * otherwise resolves to undefined.
   */
  draft(args: Args, path: string, operations?: readonly OperationName[]): Promise<number | undefined>;
}

export async function loadInit(): Promise<Command> {
  const project = await extensions.find(({ drafter }) => drafter)?.drafter?.();
  return {
    options: (argv) =>
      clusterOptions(argv)
        .positional('path', {
          type: 'string',
          describe: `the project's directory, or the file to write: YAML, or a TypeScript config for a cluster; default: ${defaultSystemFile}`,
        })
        .options(project?.options ?? {}),
    async run(args) {
      const path = outputPath(text(args, 'path') ?? '.');
      if (project === undefined) return initCluster(args, path);
      if (!isModulePath(path) && (args.command ?? args.image ?? args.compose) === undefined) {
        const workload = text(args, 'workload');
        const exitCode = await project.draft(args, path, workload === undefined ? undefined : operationsOf(workload));
        if (exitCode !== undefined) return exitCode;
      }
      warnIgnored(args, Object.keys(project.options), `it applies only to ${project.subject}`);
      return initCluster(args, path);
    },
  };
}

function outputPath(given: string): string {
  if (isDirectory(given)) return join(given, defaultSystemFile);
  if ((/\.ya?ml$/.test(given) || isModulePath(given)) && isDirectory(dirname(given))) return given;
  throw new UsageError(`expected a project's directory, or a .yaml file or TypeScript config in it, got '${given}'`);
}
