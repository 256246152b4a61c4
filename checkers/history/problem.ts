/** An error or warning about a history file. */
export interface Problem {
  /** The 1-based line number or, for a list of events, the position of the event. */
  readonly line: number;
  /** The 1-based column, if the format has one. */
  readonly column?: number;
  /** A description of the problem. */
  readonly what: string;
  /** What was expected, or how the problem was handled. */
  readonly right: string;
}

/** Keeps the first problems and counts the rest, because a file in the wrong format has a problem on every line. */
export class Problems {
  private readonly kept: Problem[] = [];
  private total = 0;
  private readonly keep: number;

  constructor(keep = 20) {
    this.keep = keep;
  }

  get count(): number {
    return this.total;
  }

  get first(): readonly Problem[] {
    return this.kept;
  }

  add(problem: Problem): void {
    this.total++;
    if (this.kept.length < this.keep) this.kept.push(problem);
  }
}

/** Formats a problem as one line. */
export function formatProblem({ line, column, what, right }: Problem): string {
  const where = column === undefined ? `line ${line}` : `line ${line}, column ${column}`;
  return `${where}: ${what}; ${right}`;
}

/** The error for a malformed history, for callers that expect a well-formed one. */
export function malformedHistoryError(problems: Problems): Error {
  const more = problems.count - problems.first.length;
  const lines = problems.first.map(formatProblem);
  if (more > 0) lines.push(`and ${more} more`);
  return new Error(`malformed history:\n${lines.join('\n')}`);
}
