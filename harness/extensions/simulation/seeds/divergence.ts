import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import type { Crash } from '../../../environments/cluster/environment.ts';
import { nsPerSecond } from '../../../support/time.ts';

/** The first difference between two runs of one seed. */
export interface Divergence {
  /** The index in the history. If only the crashes of nodes differ, it is the length of the history. */
  readonly event: number;
  /** The event in the first run, as readable text. */
  readonly first: string;
  readonly second: string;
  /** The reason that both runs used the same client modules, if they did. */
  readonly whyShared?: string;
}

/** What two runs of one seed must have in common. */
export interface Trace {
  /** The text of the history file. */
  readonly history: string;
  readonly crashes: readonly Crash[];
  readonly whyShared?: string | undefined;
}

const maxEventLength = 300;

export function divergenceOf(first: Trace, second: Trace): Divergence | undefined {
  const cause = second.whyShared === undefined ? {} : { whyShared: second.whyShared };
  if (first.history === second.history) {
    const one = describeCrashes(first);
    const other = describeCrashes(second);
    return one === other
      ? undefined
      : { event: first.history.split('\n').length - 1, ...excerpts(one, other), ...cause };
  }
  const these = first.history.split('\n');
  const those = second.history.split('\n');
  const event = these.findIndex((line, at) => line !== those[at]);
  return { event, ...excerpts(describeEvent(these[event]), describeEvent(those[event])), ...cause };
}

export const formatDivergence = ({ event, first, second, whyShared }: Divergence): string[] => [
  `two runs differ at event ${event} of the history, so the seed cannot be replayed`,
  `first run:  ${first}`,
  `second run: ${second}`,
  whyShared === undefined
    ? 'look for state that outlives a run, such as a variable that a client sets in process.env, or a file that changed'
    : `the clients' modules and their dependencies keep their state from run to run, because ${whyShared}`,
];

function describeEvent(line: string | undefined): string {
  if (!line) return 'the history ends';
  const { index: _, time, process, type, f, ...rest } = JSON.parse(line) as HistoryEvent;
  const who = process === 'nemesis' ? process : `process ${process}`;
  return `${time / nsPerSecond} s, ${who}: ${type} ${f} ${JSON.stringify(rest)}`;
}

const describeCrashes = ({ crashes }: Trace): string =>
  crashes.map(({ node, atNs, how }) => `${atNs / nsPerSecond} s, ${node} crashed with ${how}`).join('; ') ||
  'no node crashed';

/** Shortens long texts, keeping their start and the first difference. */
function excerpts(first: string, second: string): Pick<Divergence, 'first' | 'second'> {
  let at = 0;
  while (at < first.length && first[at] === second[at]) at++;
  const third = maxEventLength / 3;
  const excerpt = (text: string): string => {
    const kept = at > 2 * third ? `${text.slice(0, third)}…${text.slice(at - third / 2)}` : text;
    return kept.length > maxEventLength ? `${kept.slice(0, maxEventLength)}…` : kept;
  };
  return { first: excerpt(first), second: excerpt(second) };
}
