/** The results of races, as `race`, `replay` and `merge` report them. */

import { formatList } from '../../../diagnosis/grammar.ts';
import { type CiResults, tally } from '../../../report/ci/results.ts';
import type { RaceRecord, RaceVerdict } from '../../../store/race-record.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { oneLine, painter, verdictStyle, wantsColour } from '../../../support/terminal.ts';
import { obsoleteIn } from '../race/derive/report/acceptance.ts';
import { recordedSecretsOf, replayNeeds } from '../race/recorded-secrets.ts';
import type { StoredRaces } from '../race/run-races.ts';
import { plainNotesOf, warningsOf } from '../report/problems.ts';
import { detailLines, effortOf, raceLines } from '../report/text.ts';
import { raceAnnotations } from './race-annotations.ts';

export const title = 'faultline race';
const maxWidth = 160;

/** Such a result has one line, to which `formatRaceTotals` adds two. */
const isPassedAudit = ({ verdict, routes }: RaceVerdict): boolean => verdict === 'pass' && routes !== undefined;

export function formatRace(result: RaceVerdict): string {
  const { verdict, race, why, raced } = result;
  const paint = painter(wantsColour(process.stdout));
  // A derived race passes with accepted findings, which the summary counts.
  if (verdict === 'pass' && raced !== undefined) return '';
  if (isPassedAudit(result)) return `${paint(verdictStyle(verdict), verdict)}       ${oneLine(`${race}: ${why}`)}\n`;
  const width = Math.min(process.stdout.columns || 120, maxWidth);
  return `${raceLines(result, { width, isBrief: true, paint }).join('\n')}\n`;
}

/** `acceptance` states how findings were accepted, or how they can be. */
export function formatRaceTotals({ record, report, saved }: StoredRaces, acceptance?: string): string {
  const { results, replay } = record;
  const passed = results.find(isPassedAudit);
  if (passed !== undefined) {
    const parts = [effortOf(passed), acceptance ?? [], obsoleteText(passed), reportContents(passed, record)].flat();
    return `           ${oneLine(parts.join('; '))}\nreport     ${oneLine(report)}\n`;
  }
  const verdicts = results.map(({ verdict }) => verdict);
  const lines = [
    ...(results.some(({ routes }) => routes !== undefined) ? [] : [tally(verdicts, 'race')]),
    `report  ${report}`,
    ...(saved ? [`races   ${saved}`] : []),
    ...(results.some(({ findings }) => findings.length > 0) ? [`replay  ${shellCommand(replay)}`] : []),
    ...replayNeeds(results).map((need) => `        first ${need}`),
    ...(acceptance === undefined ? [] : [`accept  ${acceptance}`]),
  ];
  return `\n${lines.map(oneLine).join('\n')}\n`;
}

function obsoleteText({ derived }: RaceVerdict): string[] {
  const { length } = obsoleteIn(derived?.accept ?? [], derived?.races ?? []);
  return length === 0 ? [] : [`${counted(length, 'accepted finding')} no longer found`];
}

function reportContents(summary: RaceVerdict, { notes }: RaceRecord): string {
  const { notRaced = [], limits } = summary;
  const warnings = warningsOf(summary).length;
  const all = plainNotesOf(summary).length + notes.length + limits.length + notRaced.length;
  const parts = [...(warnings === 0 ? [] : [counted(warnings, 'warning')]), counted(all, 'note')];
  const unraced = notRaced.length === 0 ? '' : ` (${notRaced.length} on what was not raced)`;
  return `the report has ${formatList(parts)}${unraced}`;
}

/** The notes of the environment. Those of a passed audit are left to its report. */
export const environmentNotes = ({ notes, results }: RaceRecord, isJson: boolean): string[] =>
  !isJson && results.some(isPassedAudit) ? [] : notes.map((note) => `note: ${note}`);

function commentedReplay(replay: RaceRecord['replay'], results: readonly RaceVerdict[]): string {
  const names = [...recordedSecretsOf(results).keys()];
  return shellCommand(replay) + (names.length === 0 ? '' : ` # first set ${names.join(', ')}`);
}

export const resultsOfRaces = ({ name, startedAt, results, replay }: RaceRecord): CiResults => ({
  title,
  startedAt: new Date(startedAt),
  cases: results.map((result) => {
    const { race, verdict, seconds, why } = result;
    const explanation = [...(verdict === 'pass' ? [why] : []), ...detailLines(result)];
    return { group: `${name}.races`, name: race, verdict, seconds, headline: why, explanation, details: [] };
  }),
  annotations: raceAnnotations(results),
  problems: results.flatMap(({ race, verdict, why, findings }) =>
    verdict === 'pass'
      ? []
      : [{ verdict, title: race, text: why, ...(findings.length > 0 && { repeat: commentedReplay(replay, results) }) }],
  ),
});
