import { dirname, join, relative } from 'node:path';
import { defaultSystemFile } from '../../config/find.ts';
import { guardObstacle } from '../../environments/local/guard/node-guard.ts';
import { UsageError } from '../../support/errors.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { shellCommand } from '../../support/format.ts';
import { isModulePath } from '../../support/module-file.ts';
import { isDirectory } from '../../support/paths.ts';
import { oneLine } from '../../support/terminal.ts';
import { type Command, text, warnIgnored } from '../command.ts';
import { clusterOptions, initCluster } from './cluster.ts';
import { naming, writeDraft } from './draft.ts';
import type { Findings } from './findings.ts';
import { inspect } from './inspect.ts';
import { systemFile } from './system-file.ts';
import { trialStart } from './trial-start.ts';

/** `faultline init [PATH]`: writes a system file for the application in a directory, or for a cluster. */
export const init: Command = {
  options: (argv) =>
    clusterOptions(argv)
      .positional('path', {
        type: 'string',
        describe: `the project's directory, or the file to write: YAML, or a TypeScript config for a cluster; default: ${defaultSystemFile}`,
      })
      .option('openapi', {
        type: 'string',
        describe: 'the OpenAPI description to take requests from; default: a file such as openapi.yaml in the project',
      })
      .option('trial', {
        type: 'boolean',
        describe: "start the drafted application once, under the guard; --no-trial runs none of the project's code",
      }),
  async run(args) {
    const path = outputPath(text(args, 'path') ?? '.');
    if (isModulePath(path) || (args.command ?? args.image ?? args.compose ?? args.workload) !== undefined) {
      warnIgnored(args, ['openapi', 'trial'], 'it applies only to a web application');
      return initCluster(args, path);
    }
    warnIgnored(args, ['config'], 'the draft of an application uses nothing from a config file');
    const directory = dirname(path);
    const openApi = text(args, 'openapi');
    if (openApi === '') throw new UsageError('--openapi: expected the path of a file, such as openapi.yaml');
    const findings = await inspect({ directory, openApi: openApi && relative(directory, openApi), shell: process.env });
    const obstacle = await guardObstacle();
    if (obstacle !== undefined)
      findings.notes.hazards.push(
        `the guard needs the tracer, but ${obstacle}; make sure that the application takes its database from this file`,
      );
    writeDraft(path, systemFile(findings));
    print(guesses(findings));
    const whyNoTrial = args.trial === false ? '--no-trial was given' : whyNotStartable(findings);
    print(whyNoTrial === undefined ? await trialStart(path) : [`No trial start: ${whyNoTrial}.`]);
    print(['', ...nextSteps(findings, path)]);
    return exitCodes.pass;
  },
};

function outputPath(given: string): string {
  if (isDirectory(given)) return join(given, defaultSystemFile);
  if ((/\.ya?ml$/.test(given) || isModulePath(given)) && isDirectory(dirname(given))) return given;
  throw new UsageError(`expected a project's directory, or a .yaml file or TypeScript config in it, got '${given}'`);
}

function whyNotStartable({ notes, app, lacksPackages }: Findings): string | undefined {
  if (notes.hazards.length > 0) return 'the commands cannot be guarded';
  if (app === undefined) return 'the application has no command';
  return lacksPackages ? "the project's packages are not installed" : undefined;
}

const print = (lines: readonly string[]): void =>
  void process.stdout.write(lines.map((line) => `${oneLine(line)}\n`).join(''));

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...[...new Set(lines)].map((line) => `  ${line}`), ''];

function guesses({ notes }: Findings): string[] {
  return [
    ...section(
      'Guessed:',
      notes.guesses.map(({ what, from }) => `${what}  (${from})`),
    ),
    ...section('Not found:', notes.missing),
    ...section('Check:', notes.warnings),
    ...section('Unsafe: a test might reach your real database, so the commands are disabled:', notes.hazards),
  ];
}

function nextSteps({ build, test = 'YOUR TEST COMMAND' }: Findings, path: string): string[] {
  const command = (...words: string[]): string => `  npx faultline ${shellCommand(words)}`;
  const enter = shellCommand(['cd', dirname(path)]);
  return [
    ...section('Once the application starts:', [
      'To find races, record the API tests:',
      command('race', ...naming(path, '--system'), '--record', test),
      'To inject faults, complete the requests and at least one invariant:',
      command('run', ...naming(path, '--system'), '--nemesis', 'kill:app'),
    ]),
    `Wrote ${path}. Review it. Then start the application, and list what is left to fill in:`,
    ...(build === undefined ? [] : [dirname(path) === '.' ? `  ${build}` : `  (${enter} && ${build})`]),
    command('system', 'check', ...naming(path)),
  ];
}
