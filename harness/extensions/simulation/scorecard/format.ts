import { defined } from '../../../support/defined.ts';
import { painter, type TextOptions, table } from '../../../support/terminal.ts';
import type { Score } from './score.ts';

/** The columns of a score, for the terminal and for the page. */
export const header = [
  'planted bug',
  'caught',
  'virtual s',
  'operations',
  'counterexample',
  'wall s',
  'false alarms',
  'caught by',
] as const;

/** Cells are empty where a figure does not exist because the bug was never caught. */
export const cells = (score: Score): readonly string[] => [
  score.bug,
  `${score.caught} of ${score.seeds}`,
  figure(score.virtualSeconds),
  score.operations?.toFixed(0) ?? '',
  score.size === undefined || score.size === 0 ? '' : score.size.toFixed(0),
  figure(score.wallSecondsPerCatch),
  `${score.falseAlarms} of ${score.seeds}`,
  remark(score),
];

const figure = (value: number | undefined): string => value?.toFixed(value < 10 ? 1 : 0) ?? '';

function remark({ checker, recipe, shownBy, isDocumented, whiteBoxOnly }: Score): string {
  const parts = [
    checker ?? 'nothing',
    ...(shownBy === 'state' ? ['white-box'] : []),
    ...(isDocumented ? ['documented'] : []),
    ...(recipe === undefined ? [] : [`by the scenario ${recipe}`]),
    ...(whiteBoxOnly === 0 ? [] : [`${whiteBoxOnly} more white-box only`]),
  ];
  return parts.join(', ');
}

/** True if the bug was missed, or the correct build raised a false alarm. */
export const isGap = ({ caught, falseAlarms }: Score): boolean => falseAlarms > 0 || caught === 0;

export function scorecardTable(scores: readonly Score[], { colour = false }: TextOptions = {}): string {
  const lines = table(
    {
      header,
      rows: scores.map(cells),
      numeric: [1, 2, 3, 4, 5, 6],
      styleOf: (row) => (isGap(defined(scores[row], 'each row has a score')) ? 'red' : 'green'),
    },
    painter(colour),
  );
  return `${[...lines, '', summaryOf(scores)].join('\n')}\n`;
}

export function summaryOf(scores: readonly Score[]): string {
  const planted = scores.filter(({ isDocumented }) => !isDocumented);
  const documented = scores.filter(({ isDocumented }) => isDocumented);
  const seeds = scores.reduce((sum, score) => sum + score.seeds, 0);
  const alarms = scores.reduce((sum, score) => sum + score.falseAlarms, 0);
  const parts = [
    ...(planted.length === 0 ? [] : [`${caughtOf(planted)} planted bugs caught`]),
    ...(documented.length === 0 ? [] : [`${caughtOf(documented)} documented limits shown`]),
    `correct build: ${alarms} alarms in ${seeds} runs`,
  ];
  return parts.join('; ');
}

const caughtOf = (scores: readonly Score[]): string =>
  `${scores.filter(({ caught }) => caught > 0).length} of ${scores.length}`;
