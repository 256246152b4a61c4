import type { CiAnnotation } from '../../../report/ci/results.ts';
import type { RaceFinding, RaceVerdict } from '../../../store/race-record.ts';

/** GitHub shows only the first few, so each finding gets one line before any gets a second. */
export function raceAnnotations(results: readonly RaceVerdict[]): CiAnnotation[] {
  const findings = results.flatMap((result) => result.findings).filter(({ isAccepted }) => !isAccepted);
  const warnings = results
    .flatMap(({ noted = [] }) => noted)
    .flatMap((one) => (one.warning === undefined ? [] : { ...one, title: one.warning, summary: one.note }));
  const groups = [...findings.map((one) => annotate(one, 'error')), ...warnings.map((one) => annotate(one, 'warning'))];
  const all = [...groups.flatMap((group) => group.slice(0, 1)), ...groups.flat()];
  const byLine = Map.groupBy(all, ({ title, place }) => JSON.stringify([title, place]));
  return [...byLine.values()].flatMap((same) => same.slice(0, 1));
}

function annotate(
  { title, summary, explanation, lines }: Pick<RaceFinding, 'title' | 'summary' | 'explanation' | 'lines'>,
  level: CiAnnotation['level'],
): CiAnnotation[] {
  return lines.flatMap(({ isConflicting, source, brief, text }) => {
    // The line inside a wrapper is the same for all statements.
    const place = source?.callers?.at(-1) ?? source;
    if (!isConflicting || place?.repositoryFile === undefined) return [];
    const message = `${explanation?.sentence ?? summary}\n${brief?.text ?? text}`;
    return { level, title, text: message, place: { file: place.repositoryFile, line: place.line } };
  });
}
