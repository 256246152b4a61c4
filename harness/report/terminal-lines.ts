/** The lines that the summaries of campaigns and of kept findings share. */
import { dirname, relative } from 'node:path';
import { shellCommand } from '../support/format.ts';
import { oneLine } from '../support/terminal.ts';
import { wrapWithPrefix } from './wrap.ts';

/** The default terminal width. */
export const width = 80;

/** The command that adds the symptoms of the run with this report to an accepted finding. */
export const sameAsLines = (report: string | undefined, finding: string | undefined): string[] =>
  report === undefined || finding === undefined
    ? []
    : wrappedCommand(['npx', 'faultline', 'keep', relative('', dirname(report)), '--same-as', finding], '  same bug? ');

/** Wraps after the time. */
export function wrappedStoryLine(line: string): string[] {
  const [time = ''] = /^\S+ s {2}/.exec(line) ?? [];
  return wrapWithPrefix(time.padStart(14), oneLine(line.slice(time.length)), width);
}

/** Wraps between arguments with shell line continuations. An option and its value stay on one line. */
export function wrappedCommand(command: readonly string[], head: string): string[] {
  const words: string[] = [];
  for (const [i, argument] of command.entries()) {
    const word = oneLine(shellCommand([argument]));
    const isValue = command[i - 1]?.startsWith('--') === true && !argument.startsWith('--');
    if (isValue) words.push(`${words.pop()} ${word}`);
    else words.push(word);
  }
  const lines: string[] = [];
  let line = head;
  for (const word of words) {
    const isFirst = line.length === head.length;
    if (!isFirst && `${line} ${word}${continuation}`.length > width) {
      lines.push(line + continuation);
      line = ' '.repeat(head.length) + word;
    } else line += isFirst ? word : ` ${word}`;
  }
  return [...lines, line];
}

const continuation = ' \\';
