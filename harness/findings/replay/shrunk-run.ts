/** The result of shrinking, by any search, and its text. */
import type { Schedule } from '../../store/schedule/schedule.ts';
import { counted } from '../../support/format.ts';

export interface ShrunkRun {
  readonly why: string;
  /** The diagnosis of the smallest run: see `Diagnosis`. */
  readonly headline: string;
  readonly sentence: string;
  /** The kinds of fault that replays have shown to be necessary, as a sentence. */
  readonly cause?: string;
  readonly from: ScheduleSize;
  readonly to: ScheduleSize;
  /** The number of runs that shrinking took. */
  readonly runs: number;
  readonly stoppedEarly?: ShrinkStop;
  /** The story of the smallest run, line by line. */
  readonly story: readonly string[];
  /** The command that replays the smallest run, or the original if that one was not stored or not reproduced. */
  readonly replay: string;
  /** The error that prevented storing the run. */
  readonly infrastructureError?: string;
  /** Present if the stored run did not fail again with the same history. */
  readonly notReproduced?: true;
}

export interface ScheduleSize {
  /** The number of fault actions. The field name is part of the `--json` output. */
  readonly actions: number;
  readonly operations: number;
}

export const sizeOf = ({ actions, operations }: Schedule): ScheduleSize => ({
  actions: actions.length,
  operations: operations.length,
});

export const formatSize = ({ actions, operations }: ScheduleSize): string =>
  `${counted(actions, 'fault')}, ${counted(operations, 'operation')}`;

/** Only `replay --shrink` has a time limit. */
export type ShrinkStop = 'run-limit' | 'interrupted' | 'time-limit' | 'error';

const earlyStops: Record<ShrinkStop, string> = {
  'time-limit': 'Shrinking stopped early, at its time limit. To search longer, use faultline replay --shrink-time.',
  error: 'Shrinking stopped early, because several replays in a row could not be run.',
  'run-limit': 'Shrinking stopped early, at its limit of runs. To search longer, raise --shrink-runs.',
  interrupted: 'Shrinking stopped early, because it was interrupted.',
};

/** The lines that introduce a shrunk run. Only the result of a complete search is called the smallest. */
export const shrunkHeading = (details: string, stoppedEarly: ShrinkStop | undefined): string[] =>
  stoppedEarly === undefined
    ? [`Smallest failing run: ${details}`]
    : [earlyStops[stoppedEarly], `Partly shrunk run: ${details}`];

/** `original` names the run that was shrunk. */
export const formatShrunk = (
  {
    from,
    to,
    runs,
    stoppedEarly,
    story,
    headline,
    sentence,
    cause,
    replay,
    infrastructureError,
    notReproduced,
  }: ShrunkRun,
  original: string,
): string =>
  [
    ...shrunkHeading(
      `${formatSize(to)} (${original} had ${formatSize(from)}; shrunk in ${counted(runs, 'run')})`,
      stoppedEarly,
    ),
    ...story.map((line) => `  ${line}`),
    `  ${headline}`,
    ...(sentence === '' ? [] : [`  ${sentence}`]),
    ...(cause === undefined ? [] : [`  ${cause}`]),
    `  ${replay}`,
    ...(infrastructureError === undefined ? [] : [`  the shrunk run was not stored: ${infrastructureError}`]),
    ...(notReproduced ? ['  the shrunk run did not repeat exactly, so this command replays the whole seed'] : []),
    '',
  ].join('\n');
