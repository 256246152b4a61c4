import type { Span } from './call.ts';

/** One row of the timeline: the caller, the call's interval and its outcome. */
export interface Row {
  readonly who: string;
  readonly span: Span;
  readonly outcome: string;
}

/** Terminal columns per start or end event. */
const columns = 3;

const maxTextLength = 60;

export const truncate = (text: string): string =>
  text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength - 1)}…`;

/** Draws one bar per row, sorted by start, to show which calls overlapped. */
export function drawTimeline(rows: readonly Row[]): string {
  const inOrder = [...rows].sort((a, b) => a.span.startedAt - b.span.startedAt);
  const moments = inOrder.flatMap(({ span }) => [span.startedAt, span.endedAt ?? []].flat()).sort((a, b) => a - b);
  const column = (moment: number) => moments.indexOf(moment) * columns;
  const end = (moments.length - 1) * columns + 1;
  const who = longest(inOrder.map((row) => row.who));
  const what = longest(inOrder.map(({ span }) => truncate(span.text)));
  return inOrder
    .map(({ who: name, span, outcome }) => {
      const from = column(span.startedAt);
      const bar =
        span.endedAt === undefined
          ? `├${'─'.repeat(end - from - 1)}`
          : `├${'─'.repeat(column(span.endedAt) - from - 1)}┤`;
      return `  ${name.padEnd(who)}  ${truncate(span.text).padEnd(what)}  ${(' '.repeat(from) + bar).padEnd(end)}  ${outcome}`.trimEnd();
    })
    .join('\n');
}

const longest = (texts: readonly string[]): number => Math.max(0, ...texts.map(({ length }) => length));
