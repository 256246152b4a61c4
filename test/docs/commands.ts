import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes } from '../../harness/support/exit-codes.ts';

export const root = join(import.meta.dirname, '../..');

const where = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs/*.md'];

/** The pages of the manual, by path. */
export const pages: ReadonlyMap<string, string> = new Map(
  execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', ...where], {
    cwd: root,
    encoding: 'utf8',
  })
    .trim()
    .split('\n')
    .map((path) => [path, readFileSync(join(root, path), 'utf8')]),
);

const blocks = /```(\w*)\n([\s\S]*?)```/g;

export interface Block {
  readonly language: string;
  readonly text: string;
}

export const blocksOf = (page: string): readonly Block[] =>
  [...page.matchAll(blocks)].map(([, language, text]) => ({ language: language!, text: text! }));

export const inlineCodeOf = (page: string): readonly string[] =>
  [...page.replaceAll(blocks, '').matchAll(/`([^`\n]+)`/g)].map(([, code]) => code!);

/** Strips what surrounds a command in a code block: a prompt, a YAML key, a Jenkins call, a comment. */
const bare = (line: string): string =>
  line
    .replace(/^\s*(?:\$ |(?:- )?run: |- |# [\w.]+: )?/, '')
    .replace(/^sh '(.*)'$/, '$1')
    .replace(/\s+#.*$/, '');

/** A command promises the verdict in its trailing comment. Without one, a planted bug promises a violation. */
export function promisedExitCode(line: string): number {
  const [, verdict] = /\s# (pass|violation|undecided)\b/.exec(line) ?? [];
  if (verdict !== undefined) return exitCodes[verdict as 'pass' | 'violation' | 'undecided'];
  return /\b(?:run|simulate|replay|campaign) .*--bug /.test(line) ? exitCodes.violation : exitCodes.pass;
}

export interface Command {
  readonly page: string;
  readonly line: string;
  readonly exitCode: number;
}

/** Every distinct command in the manual, with the first page that has it. */
export function commandsOfManual(): readonly Command[] {
  const found = new Map<string, Command>();
  for (const [page, text] of pages) {
    // The tutorial has its own test.
    if (page.startsWith('docs/tutorial/')) continue;
    const lines = [...blocksOf(text).flatMap((block) => block.text.split('\n')), ...inlineCodeOf(text)];
    for (const written of lines) {
      const line = bare(written);
      if (/^(?:cat \S+ \| )?(?:npx|npm|faultline) \S/.test(line) && !found.has(line))
        found.set(line, { page, line, exitCode: promisedExitCode(written) });
    }
  }
  return [...found.values()];
}

/** Options that end a command soon after it has validated its other arguments, and what it has printed by then. */
export const validation: Readonly<Record<string, readonly [more: string, message: string]>> = {
  campaign: ['--store /dev/null', '--store: cannot write'],
  crash: ['--store /dev/null', '--store: cannot write'],
  race: ['--store /dev/null', '--store: cannot write'],
  run: ['--store /dev/null', '--store: cannot write'],
  simulate: ['--jobs 0 --no-shrink', 'faultline: --jobs'],
  system: ['', 'ok  every operation'],
  scorecard: ['--seeds 0', '--seeds and --catches:'],
};
