import { setTimeout as wait } from 'node:timers/promises';
import { crypto } from '../../support/builtins.ts';
import type { CiAnnotation, CiProblem, CiResults } from './results.ts';

/** GitHub drops further annotations of the same level in a step. */
const maxAnnotations = 10;
/** The runner truncates longer messages. */
const maxMessageLength = 4096;
/** Time for the runner to read earlier output. It processes buffered stderr before buffered stdout. */
const drainDelayMs = 100;

/**
 * GitHub's runner interprets commands on stdout and stderr: `::error::` at the start of a line, `##[error]` anywhere.
 * Output of the system under test is printed there too, so commands are disabled from construction until `annotate` or
 * exit.
 */
export class WorkflowCommands {
  readonly #token = crypto().randomUUID();
  readonly #print: (line: string) => void;
  #isStopped = true;

  constructor(print: (line: string) => void) {
    this.#print = print;
    print(`::stop-commands::${this.#token}`);
    process.once('exit', () => this.#resume());
  }

  /** Nothing else may be printed after this call. */
  async annotate(results: CiResults): Promise<void> {
    await wait(drainDelayMs);
    this.#resume();
    for (const line of annotationsOf(results)) this.#print(line);
  }

  /** Re-enables workflow commands, which the rest of the step may need. */
  #resume(): void {
    if (this.#isStopped) this.#print(`::${this.#token}::`);
    this.#isStopped = false;
  }
}

export function annotationsOf({ title, problems, annotations = [] }: CiResults): string[] {
  const ofProblems = problems.map(
    (problem): CiAnnotation => ({
      level: problem.verdict === 'undecided' ? 'warning' : 'error',
      title: problem.title,
      text: messageOf(problem),
    }),
  );
  return (['error', 'warning'] as const).flatMap((level) => {
    // Only those with a line appear in the diff. The job summary lists the problems too.
    const own = [...annotations, ...ofProblems].filter((one) => one.level === level);
    const shown = own.length > maxAnnotations ? own.slice(0, maxAnnotations - 1) : own;
    const rest = own.length - shown.length;
    return [...shown, ...(rest === 0 ? [] : [{ level, title, text: `and ${rest} more` }])].map(commandOf);
  });
}

function commandOf({ level, title, text, place }: CiAnnotation): string {
  const where = place === undefined ? '' : `file=${property(place.file)},line=${place.line},`;
  return `::${level} ${where}title=${property(title)}::${data(text)}`;
}

const messageOf = ({ text, repeat }: CiProblem): string => {
  const end = repeat === undefined ? '' : `\n${repeat}`;
  return text.slice(0, Math.max(0, maxMessageLength - end.length)) + end;
};

const data = (text: string): string =>
  text
    .replaceAll('%', '%25')
    .replaceAll('\r', '%0D')
    .replaceAll('\n', '%0A')
    .replaceAll(/\p{Cc}/gu, '\u{FFFD}');

const property = (text: string): string => data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
