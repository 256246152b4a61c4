/** The results of races, as `race`, `replay` and `merge` report them. */
import { raceAnnotations } from '../campaign/ci/race-annotations.ts';
import { type CiResults, tally } from '../campaign/ci/results.ts';
import type { StoredRaces } from '../race/run-races.ts';
import { detailLines, raceLines } from '../report/race/text.ts';
import type { RaceRecord, RaceVerdict } from '../store/race-record.ts';
import { recordedSecretsOf, replayNeeds } from '../store/race-secrets.ts';
import { shellCommand } from '../support/format.ts';
import { oneLine, painter, wantsColour } from '../support/terminal.ts';

export const title = 'faultline race';
const maxWidth = 160;

export function formatRace(result: RaceVerdict): string {
  const width = Math.min(process.stdout.columns || 120, maxWidth);
  return `${raceLines(result, { width, isBrief: true, paint: painter(wantsColour(process.stdout)) }).join('\n')}\n`;
}

export function formatRaceTotals({ record: { results, replay }, report, saved }: StoredRaces): string {
  const verdicts = results.map(({ verdict }) => verdict);
  const lines = [
    ...(results.some(({ routes }) => routes !== undefined) ? [] : [tally(verdicts, 'race')]),
    `report  ${report}`,
    ...(saved ? [`races   ${saved}`] : []),
    ...(results.some(({ findings }) => findings.length > 0) ? [`replay  ${shellCommand(replay)}`] : []),
    ...replayNeeds(results).map((need) => `        first ${need}`),
  ];
  return `\n${lines.map(oneLine).join('\n')}\n`;
}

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
