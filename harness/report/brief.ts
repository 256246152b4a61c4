import { oneLine } from '../support/terminal.ts';

const maxWidth = 120;

/**
 * A warning or a note as one line of the terminal. A long text keeps the clauses that fit, and refers to `place` for the
 * rest. Without a place, the line has the whole text.
 */
export function briefLine(head: string, text: string, place: 'report' | 'page' | undefined): string {
  const whole = oneLine(text);
  if (place === undefined || head.length + whole.length <= maxWidth) return head + whole;
  const reference = ` (see the ${place})`;
  const room = maxWidth - head.length - reference.length;
  // Only these end a statement: a cut at a comma or a colon could drop a condition, or leave only the subject.
  const clauses = /^.+(?=[;.] )/.exec(whole.slice(0, room + 2))?.[0];
  const words = whole.slice(0, room).replace(/[,:]? \S*$|.$/, '');
  return head + (clauses ?? `${words}…`) + reference;
}
