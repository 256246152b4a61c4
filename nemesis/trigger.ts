/** A trigger makes a fault wait for a line in a node's log, instead of a time. */
import type { NodeName } from './cluster.ts';

export const triggerAims = ['logger', 'leader', 'others'] as const;

export interface Trigger {
  /** A regular expression with its slashes and flags. */
  readonly pattern: string;
  /**
   * - `logger`: the node that logged the line;
   * - `leader`: the fault's usual targets, which may depend on the leader;
   * - `others`: its usual targets, which do not. Finding the leader takes requests, which would delay the fault.
   */
  readonly aim: (typeof triggerAims)[number];
}

export type LogLine = {
  readonly node: NodeName;
  /** Without secrets, and shortened around the match. */
  readonly line: string;
};

export interface Logs {
  /** Resolves to the first matching line that any node logs from now on, or to undefined when the signal aborts. */
  nextMatch(pattern: string, signal: AbortSignal): Promise<LogLine | undefined>;
  /** Passes on each line that any node logs from now on, until the signal aborts. The lines may hold secrets. */
  follow?(onLine: (node: NodeName, line: string) => void, signal: AbortSignal): void;
}

/** The field `trigger` of a fault's note in the history. */
export type NotedTrigger = LogLine & { readonly fault: string; readonly pattern: string };

/** A line that a trigger has just matched. */
export interface Firing extends NotedTrigger, Trigger {
  /** The time from arming the trigger to the line. */
  readonly waitedMs: number;
}

export const notedTrigger = ({ fault, pattern, node, line }: Firing): NotedTrigger => ({ fault, pattern, node, line });

/** What an action records of its trigger. Durations instead of times keep it valid when the action is moved. */
export interface RecordedTrigger extends Trigger {
  readonly fault: string;
  /** The same for all actions that followed one line. */
  readonly injection: number;
  /** The node that logged the line, if the fault was aimed at it. */
  readonly node?: NodeName;
  /** See `Firing`. */
  readonly waitedMs: number;
  /** The time from the line to the action. */
  readonly delayMs: number;
}

/** The name of the note for a line that did not come. */
export const missedTriggerNote = 'trigger-missed';

/** The value of that note. */
export type MissedTrigger = { readonly fault: string; readonly pattern: string; readonly replayed?: true };
