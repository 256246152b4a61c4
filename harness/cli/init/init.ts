import { lstatSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { UsageError } from '../../support/errors.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { oneLine } from '../../support/terminal.ts';
import { type Command, text } from '../command.ts';
import { type Findings, placeholder } from './findings.ts';
import { inspect } from './inspect.ts';
import { systemFile } from './system-file.ts';

const defaultFile = 'faultline.yaml';

/** `faultline init [PATH]`: writes a system file for the application in a directory, unless the file exists. */
export const init: Command = {
  options: (argv) =>
    argv
      .positional('path', {
        type: 'string',
        describe: `the project's directory, or the YAML file to write in it; default: ${defaultFile}`,
      })
      .option('openapi', {
        type: 'string',
        describe: 'the OpenAPI description to take requests from; default: a file such as openapi.yaml in the project',
      }),
  async run(args) {
    const path = outputPath(text(args, 'path') ?? '.');
    const directory = dirname(path);
    const openApi = text(args, 'openapi');
    if (openApi === '') throw new UsageError('--openapi: expected the path of a file, such as openapi.yaml');
    const findings = inspect({ directory, openApi: openApi && relative(directory, openApi), shell: process.env });
    try {
      writeFileSync(path, systemFile(findings), { flag: 'wx' });
    } catch (error) {
      throw new UsageError(`cannot write ${path}: ${(error as Error).message}`, { cause: error });
    }
    process.stdout.write(`${summary(findings, path).map(oneLine).join('\n')}\n`);
    return exitCodes.pass;
  },
};

function outputPath(given: string): string {
  const isFile = /\.ya?ml$/.test(given);
  const path = isFile ? given : join(given, defaultFile);
  if (!statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      `expected a project's directory or a .yaml file in it, got '${given}'; for a TypeScript config, use system init`,
    );
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined)
    throw new UsageError(`cannot write ${path}: the file already exists; name another, as in init other.yaml`);
  return path;
}

function summary({ notes, build }: Findings, path: string): string[] {
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...[...new Set(lines)].map((line) => `  ${line}`), ''];
  const argument = /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
  return [
    ...section(
      'Guessed:',
      notes.guesses.map(({ what, from }) => `${what}  (${from})`),
    ),
    ...section('Not found:', notes.missing),
    ...section('Check:', notes.warnings),
    ...section('Unsafe: a test might reach your real database, so the commands are disabled:', notes.hazards),
    `Wrote ${path}. Check it, and complete any role that is marked ${placeholder}.`,
    ...(build === undefined ? [] : ['Build the application:', `  ${build}`]),
    'To find races without an invariant, record tests that send their requests to BASE_URL:',
    `  npx faultline race --system ${argument} --record 'YOUR TEST COMMAND'`,
    'To inject faults, complete the requests and at least one invariant, then run:',
    `  npx faultline run --system ${argument} --nemesis kill:app`,
  ];
}
