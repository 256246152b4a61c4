import { dirname, relative } from 'node:path';
import { doubtMeanings } from '../../report/data/undecided.ts';
import {
  type Cell,
  type FailureGroup,
  isReplayable,
  lastingKindOf,
  nextCommand,
  type Overview,
  type RunDot,
} from '../../report/overview/overview.ts';
import { describeRestated, seedOrRaces, summarizeCell } from '../../report/overview/summaries.ts';
import { acceptCommand, settlingLines } from '../../report/suspect-text.ts';
import { sameAsLines, width, wrappedCommand, wrappedStoryLine } from '../../report/terminal-lines.ts';
import { wrapText, wrapWithPrefix } from '../../report/wrap.ts';
import { defined } from '../../support/defined.ts';
import { counted, describeNemesis } from '../../support/format.ts';
import { oneLine, type Paint } from '../../support/terminal.ts';

/** One table of workloads by nemeses for each system. A table that is too wide continues below. */
export function matrixLines({ cells }: Overview, paint: Paint): string[] {
  const systems = Map.groupBy(cells, ({ system }) => system);
  return [...systems].flatMap(([system, own], i) => [...(i === 0 ? [] : ['']), ...systemLines(system, own, paint)]);
}

function systemLines(system: string, cells: readonly Cell[], paint: Paint): string[] {
  const workloads = [...new Set(cells.map(({ workload }) => workload))];
  const columns = [...Map.groupBy(cells, ({ nemesis }) => nemesis)].map(([nemesis, own]) => {
    const texts = workloads.map((workload) => {
      const cell = own.find((one) => one.workload === workload);
      return cell === undefined ? '' : summarizeCell(cell.runs);
    });
    return { nemesis, texts, width: Math.max(nemesis.length, ...texts.map(({ length }) => length)) };
  });
  const names = [system, ...workloads];
  const namesWidth = Math.max(...names.map(({ length }) => length));
  return blocksOf(columns, width - namesWidth).flatMap((block, i) => {
    const row = (name: string, cellOf: (column: (typeof block)[number]) => string): string =>
      [oneLine(name).padEnd(namesWidth), ...block.map((column) => paintCell(cellOf(column), column.width, paint))]
        .join('  ')
        .trimEnd();
    const header = [oneLine(system).padEnd(namesWidth), ...block.map((column) => column.nemesis.padEnd(column.width))];
    const rows = workloads.flatMap((workload, at) =>
      block.some(({ texts }) => texts[at]) ? row(workload, ({ texts }) => texts[at] ?? '') : [],
    );
    return [...(i === 0 ? [] : ['']), paint('dim', header.join('  ').trimEnd()), ...rows];
  });
}

/** Splits columns, two spaces apart, into blocks that fit the available width. */
function blocksOf<Column extends { readonly width: number }>(
  columns: readonly Column[],
  availableWidth: number,
): Column[][] {
  const blocks: Column[][] = [];
  let left = 0;
  for (const column of columns) {
    left -= column.width + 2;
    const last = blocks.at(-1);
    if (last !== undefined && left >= 0) {
      last.push(column);
      continue;
    }
    blocks.push([column]);
    left = availableWidth - column.width - 2;
  }
  return blocks;
}

function paintCell(text: string, cellWidth: number, paint: Paint): string {
  const style = text.endsWith('failed') ? 'red' : text.endsWith('passed') ? 'green' : 'yellow';
  return (text === '' ? '' : paint(style, text)) + ' '.repeat(cellWidth - text.length);
}

type ReportOf = (id: string) => string | undefined;

/** Lists each kind of failure once, with the story of its smallest run and the command to run next. */
export function failureLines({ groups, restated }: Overview, reportOf: ReportOf): string[] {
  const { main = [], secondary = [] } = Object.groupBy(groups, ({ isSecondary }) =>
    isSecondary ? 'secondary' : 'main',
  );
  const [worst] = secondary;
  const also = [
    ...secondary.flatMap((group) =>
      wrapText(oneLine(`${formatFailureGroup(group)} (${group.smallest.headline})`), width),
    ),
    ...(worst === undefined ? [] : commandLines(worst, reportOf)),
    ...(restated.length === 0 ? [] : wrapText(oneLine(describeRestated(restated)), width)),
  ];
  return [...main.map((group) => groupLines(group, reportOf)), also]
    .filter((lines) => lines.length > 0)
    .flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]));
}

function groupLines(group: FailureGroup, reportOf: ReportOf): string[] {
  const { id, bugs, races, operations, headline, story = [], shrunk, whyNew, mayBe } = group.smallest;
  const report = reportOf(shrunk?.id ?? id);
  const planted = bugs.length === 0 ? [] : [`bug ${bugs.join(', ')}`];
  const size = races ? [] : [counted(operations, 'operation')];
  const where = [nameOf(group.smallest), ...planted, ...size];
  return [
    ...wrapText(oneLine(formatFailureGroup(group)), width),
    ...wrapWithPrefix('  ', oneLine(headline), width),
    ...(shrunk?.id === undefined ? story : shrunk.story).flatMap(wrappedStoryLine),
    ...(shrunk?.results ?? []).flatMap((result) => wrapWithPrefix('  ', oneLine(result), width)),
    ...(whyNew === undefined ? [] : wrapWithPrefix('  why new   ', oneLine(whyNew), width)),
    ...wrapWithPrefix(`  ${group.runs.length === 1 ? 'run     ' : 'smallest'}  `, oneLine(where.join(' · ')), width),
    ...(report === undefined ? [] : [`  report    ${oneLine(report)}`]),
    ...commandLines(group, reportOf),
    ...sameAsLines(reportOf(id), mayBe),
  ];
}

function commandLines({ smallest, isSecondary }: FailureGroup, reportOf: ReportOf): string[] {
  const { id, shrunk, command } = smallest;
  const report = reportOf(shrunk?.id ?? id);
  if (report === undefined || !isReplayable(smallest)) return wrappedCommand(command, '  repeat    ');
  const next = nextCommand(smallest, () => relative('', dirname(report)), isSecondary);
  if (shrunk?.isRecipe) return wrappedCommand(next, '  keep      ');
  return wrappedCommand(next, shrunk?.id === undefined ? '  shrink    ' : '  try fix   ');
}

const nameOf = (run: RunDot): string => [run.workload, describeNemesis(run.nemesis), seedOrRaces(run)].join(' · ');

/** `lost write, with kill: 2 runs of raft-kv`. */
export const formatFailureGroup = ({ kind, fault, runs, system, smallest, isSecondary }: FailureGroup): string =>
  `${smallest.whyNew === undefined ? '' : 'new: '}${isSecondary ? 'also ' : ''}${kind}${fault === undefined ? '' : `, with ${fault}`}: ${counted(runs.length, 'run')} of ${system}`;

/** The runs with the same reason, the most frequent first. `linesOf` describes the first run of each group. */
function byReason(
  runs: readonly RunDot[],
  maxReasons: number,
  linesOf: (run: RunDot, count: number) => string[],
): string[] {
  const same = Map.groupBy(
    runs,
    (run) => lastingKindOf(run) ?? run.verdict + run.headline.replaceAll(/\d[\d,.]*/g, '0'),
  );
  const exampleOf = (own: readonly RunDot[]): RunDot =>
    own.find(({ investigation }) => investigation !== undefined) ?? defined(own[0], 'no group is empty');
  const groups = [...same.values()].sort((a, b) => b.length - a.length);
  const left = groups.slice(maxReasons).flat().length;
  const lines = groups.slice(0, maxReasons).flatMap((own) => linesOf(exampleOf(own), own.length));
  return left === 0 ? lines : [...lines, `and ${counted(left, 'undecided run')} with other reasons, on the page`];
}

function exampleLines(run: RunDot, count: number, report: string | undefined): string[] {
  return [
    ...(run.headline === '' ? [] : wrapWithPrefix('  ', oneLine(run.headline), width)),
    ...(run.investigation?.story ?? run.doubts?.[0]?.story ?? []).flatMap(wrappedStoryLine),
    ...(run.investigation === undefined ? [] : wrapWithPrefix('  ', oneLine(run.investigation.result), width)),
    ...wrapWithPrefix(count === 1 ? '  run       ' : '  example   ', oneLine(nameOf(run)), width),
    ...(report === undefined ? [] : [`  report    ${oneLine(report)}`]),
  ];
}

/** Lists the runs in which the system looked wrong, like findings. */
export const suspectLines = (runs: readonly RunDot[], reportOf: ReportOf, maxReasons: number): string[] =>
  byReason(runs, maxReasons, (run, count) => {
    const report = reportOf(run.id);
    const [first] = run.doubts ?? [];
    const replayable = first?.boundSeconds === undefined ? undefined : reportOf(run.investigation?.id ?? run.id);
    const smaller = replayable && relative('', dirname(replayable));
    return [
      `suspect (${first?.kind}): ${counted(count, 'run')} of ${oneLine(run.system)}`,
      ...exampleLines(run, count, report),
      ...wrappedCommand(run.command, '  repeat    '),
      ...(smaller === undefined
        ? []
        : wrappedCommand(['npx', 'faultline', 'replay', smaller, '--shrink'], '  shrink    ')),
      ...(first === undefined ? [] : settlingLines(first, run.investigation?.faults)),
      ...(report === undefined ? [] : wrappedCommand(acceptCommand(relative('', dirname(report))), '  if known  ')),
    ];
  });

/** Lists the other undecided runs, and the interrupted ones. */
export function undecidedLines(runs: readonly RunDot[], reportOf: ReportOf, maxReasons: number): string[] {
  const open = runs.filter(({ verdict }) => verdict === 'undecided' || verdict === 'interrupted');
  return byReason(open, maxReasons, (run, count) => {
    const [first] = run.doubts ?? [];
    const doubt = first === undefined ? '' : `, ${first.class} (${first.kind}): ${doubtMeanings[first.class]}`;
    return [
      ...wrapText(`${run.verdict}: ${counted(count, 'run')}${doubt}`, width),
      ...exampleLines(run, count, reportOf(run.id)),
    ];
  });
}

/** Lists the runs that were repeated because of an overload. */
export function repeatedLines(runs: readonly RunDot[]): string[] {
  return runs.flatMap((run) => {
    if (run.firstAttempt === undefined) return [];
    const text = `${nameOf(run)}: ${run.verdict} when alone; undecided at first, when ${run.firstAttempt.overload}`;
    return wrapWithPrefix('repeated  ', oneLine(text), width);
  });
}
