/** Sums up the SDK output of all nodes as it arrives, in bounded memory. Pure. */
import { count, counted } from '../../../support/format.ts';
import { type AssertionKind, parseSdkLine, type SdkAssertion } from './sdk-line.ts';

export const assertionLimits = { lineLength: 2 ** 20, assertions: 10_000, textLength: 300 } as const;

/** The first time that an assertion was false on a node. */
export interface AssertionFailure {
  readonly node: string;
  readonly atNs: number;
  /** `file:line`, or empty. */
  readonly location: string;
  /** JSON, or empty. */
  readonly details: string;
}

export interface AssertionResult {
  readonly kind: AssertionKind;
  readonly message: string;
  readonly location: string;
  /** It was true at least once. */
  readonly held: boolean;
  /** In time order. */
  readonly failures: readonly AssertionFailure[];
  /** How often it was reported as false, if ever. */
  readonly timesFalse?: number;
}

/** What the nodes' own assertions reported. Secrets are redacted. */
export interface AssertionReport {
  readonly results: readonly AssertionResult[];
  /** Describes output that was not read, or may be incomplete. */
  readonly notes: readonly string[];
  /** The first of them that may hide a failed assertion. */
  readonly loss: string | undefined;
}

export const isSafety = (kind: AssertionKind): boolean => kind !== 'sometimes' && kind !== 'reachable';

/** One source of lines. */
export interface SdkStream {
  write(text: string, atNs: number): void;
  /** Handles a last line without a line break. The stream can then be used again. */
  end(atNs: number): void;
}

interface TallyOptions {
  readonly redact?: ((text: string) => string) | undefined;
  /** Locations are shown relative to this directory. */
  readonly directory: string;
}

type Entry = Omit<AssertionResult, 'held' | 'timesFalse'> & {
  held: boolean;
  timesFalse?: number;
  readonly failures: AssertionFailure[];
};

const lineProblems = {
  unreadable: 'not in the format of the SDKs',
  torn: 'incomplete when the process ended',
  long: `longer than ${assertionLimits.lineLength / 2 ** 20} MiB`,
  excess: `beyond the limit of ${count(assertionLimits.assertions)} different assertions`,
} as const;

type LineProblem = keyof typeof lineProblems;

export const bufferingAdvice =
  'the C++ SDK buffers its output, so a kill loses its latest assertions unless the program calls fflush(nullptr)';

export class AssertionTally {
  readonly #options: TallyOptions;
  readonly #entries = new Map<string, Entry>();
  /** Numbers of lines. Their text is not kept, because half a secret cannot be redacted. */
  readonly #ignored = new Map<string, Map<LineProblem, number>>();
  /** The nodes that each note applies to. */
  readonly #notes = new Map<string, Set<string>>();
  #loss: string | undefined;
  /** The nodes whose SDK buffers its output. */
  readonly #buffering = new Set<string>();
  #hasSdk = false;
  #failed = 0;

  constructor(options: TallyOptions) {
    this.#options = options;
  }

  stream(node: string): SdkStream {
    let pending = '';
    let isTooLong = false;
    const endLine = (atNs: number, ifUnreadable: LineProblem): void => {
      if (isTooLong) this.#ignore(node, 'long');
      else this.#addLine(node, pending, atNs, ifUnreadable);
      pending = '';
      isTooLong = false;
    };
    return {
      write(text, atNs) {
        for (const [at, part] of text.split('\n').entries()) {
          if (at > 0) endLine(atNs, 'unreadable');
          isTooLong ||= pending.length + part.length > assertionLimits.lineLength;
          pending = isTooLong ? '' : pending + part;
        }
      },
      end: (atNs) => endLine(atNs, 'torn'),
    };
  }

  note(node: string, text: string): void {
    this.#notes.set(text, (this.#notes.get(text) ?? new Set<string>()).add(node));
  }

  /** For output that was not read. */
  noteLoss(node: string, text: string): void {
    this.note(node, text);
    this.#loss ??= `assertions of ${node}: ${text}`;
  }

  get report(): AssertionReport {
    const notes = [
      ...[...this.#notes].map(([text, nodes]) => `assertions of ${[...nodes].sort().join(', ')}: ${text}`),
      ...[...this.#ignored].map(([node, problems]) => {
        const parts = [...problems].map(([problem, lines]) => `${counted(lines, 'line')} ${lineProblems[problem]}`);
        return `assertions of ${node}: ignored ${parts.join(', and ')}`;
      }),
    ];
    if (this.#hasSdk && this.#entries.size === 0)
      notes.push('an Antithesis SDK was loaded, but no assertion was evaluated');
    return { results: [...this.#entries.values()], notes, loss: this.#loss };
  }

  #addLine(node: string, line: string, atNs: number, ifUnreadable: LineProblem): void {
    for (const record of parseSdkLine(line)) {
      if (record.type === 'unreadable') this.#ignore(node, ifUnreadable);
      else this.#hasSdk = true;
      if (record.type === 'assertion') this.#add(node, record, atNs);
      if (record.type === 'sdk' && record.language === 'C++') this.#buffering.add(node);
    }
  }

  #add(node: string, assertion: SdkAssertion, atNs: number): void {
    const { kind, id, message, held, details } = assertion;
    const key = `${kind} ${id.length}:${id.slice(0, 10 * assertionLimits.textLength)}`;
    const location = this.#locationOf(assertion);
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      // Failures have their own allowance, so that a flood of other assertions cannot hide one.
      const isFailure = held === false && isSafety(kind);
      if ((isFailure ? this.#failed++ : this.#entries.size) >= assertionLimits.assertions) {
        this.#ignore(node, 'excess');
        return;
      }
      entry = { kind, message: this.#shown(message), location, held: false, failures: [] };
      this.#entries.set(key, entry);
    }
    entry.held ||= held === true;
    if (held === false) entry.timesFalse = (entry.timesFalse ?? 0) + 1;
    if (held === false && !entry.failures.some((failure) => failure.node === node))
      entry.failures.push({ node, atNs, location, details: this.#shown(details) });
  }

  #ignore(node: string, problem: LineProblem): void {
    const problems = this.#ignored.get(node) ?? new Map<LineProblem, number>();
    this.#ignored.set(node, problems.set(problem, (problems.get(problem) ?? 0) + 1));
    // Without a buffer, only the line that was being written at a kill is torn. A full buffer ends in the middle of one.
    if (problem === 'torn' && this.#buffering.has(node)) this.noteLoss(node, bufferingAdvice);
    if (problem === 'unreadable' || problem === 'long')
      this.#loss ??= `assertions of ${node}: a line was ${lineProblems[problem]}`;
  }

  #locationOf({ file, line }: SdkAssertion): string {
    const path = file.replace(/^file:\/\//, '');
    const prefix = `${this.#options.directory}/`;
    const relative = path.startsWith(prefix) ? path.slice(prefix.length) : path;
    return this.#shown(relative !== '' && line > 0 ? `${relative}:${line}` : relative);
  }

  /** Redacts first, because a truncated secret would not be recognized. */
  #shown(text: string): string {
    const redacted = this.#options.redact?.(text) ?? text;
    const { textLength } = assertionLimits;
    return redacted.length <= textLength ? redacted : `${redacted.slice(0, textLength)}…`;
  }
}
