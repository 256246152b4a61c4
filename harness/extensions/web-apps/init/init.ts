/** `faultline init` in a web application's project: detects its framework and its databases, and drafts a system file. */
import { dirname, relative } from 'node:path';
import { text, warnIgnored } from '../../../cli/command.ts';
import { naming, writeDraft } from '../../../cli/init/draft.ts';
import type { ProjectDrafter } from '../../../cli/init/init.ts';
import { guardObstacle } from '../../../environments/local/guard/guard-obstacle.ts';
import { UsageError } from '../../../support/errors.ts';
import { exitCodes } from '../../../support/exit-codes.ts';
import { shellCommand } from '../../../support/format.ts';
import { oneLine } from '../../../support/terminal.ts';
import type { Findings } from './findings.ts';
import { inspect } from './inspect.ts';
import { systemFile } from './system-file.ts';
import { trialStart } from './trial-start.ts';

export const drafter: ProjectDrafter = {
  subject: 'a web application',
  options: {
    openapi: {
      type: 'string',
      describe: 'the OpenAPI description to take requests from; default: a file such as openapi.yaml in the project',
    },
    trial: {
      type: 'boolean',
      describe: "start the drafted application once, under the guard; --no-trial runs none of the project's code",
    },
  },
  async draft(args, path, operations) {
    const directory = dirname(path);
    const openApi = text(args, 'openapi');
    if (openApi === '') throw new UsageError('--openapi: expected the path of a file, such as openapi.yaml');
    const findings = await inspect({
      directory,
      openApi: openApi && relative(directory, openApi),
      operations,
      shell: process.env,
    });
    if (operations === undefined)
      warnIgnored(args, ['config'], 'the draft of an application uses nothing from a config file');
    else if (findings.app === undefined || findings.services.length === 0) return undefined;
    else warnIgnored(args, ['openapi'], "the draft has the workload's operations instead of requests");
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

function nextSteps({ build, operations, test = 'YOUR TEST COMMAND' }: Findings, path: string): string[] {
  const command = (...words: string[]): string => `  npx faultline ${shellCommand(words)}`;
  const enter = shellCommand(['cd', dirname(path)]);
  const system = naming(path, '--system');
  const forRequests = [
    'To find races, record the API tests:',
    command('race', ...system, '--record', test),
    'To inject faults, complete the requests and at least one invariant:',
    command('run', ...system, '--nemesis', 'kill:app'),
  ];
  const forWorkload = ['To inject faults, fill in the request of each operation:', command('campaign', ...system)];
  return [
    ...section('Once the application starts:', operations === undefined ? forRequests : forWorkload),
    `Wrote ${path}. Review it. Then start the application, and list what is left to fill in:`,
    ...(build === undefined ? [] : [dirname(path) === '.' ? `  ${build}` : `  (${enter} && ${build})`]),
    command('system', 'check', ...naming(path)),
  ];
}
