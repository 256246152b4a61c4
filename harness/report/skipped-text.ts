import type { SkippedFault } from '../store/run-record.ts';
import { oneLine } from '../support/terminal.ts';
import { wrapWithPrefix } from './wrap.ts';

const width = 80;

/** Lists skipped faults with their reasons, grouped by remedy. */
export function skippedFaultLines(skipped: readonly SkippedFault[] = []): string[] {
  if (skipped.length === 0) return [];
  const lines = ['skipped faults'];
  for (const [remedy, faults] of Map.groupBy(skipped, (fault) => fault.remedy)) {
    for (const [reason, same] of Map.groupBy(faults, (fault) => fault.reason)) {
      const names = same.map(({ name }) => name).join(', ');
      lines.push(...wrapWithPrefix('- ', oneLine(`${names}: ${reason}`), width));
    }
    lines.push(...wrapWithPrefix('    remedy: ', oneLine(remedy), width));
  }
  return lines;
}

/** Names as many faults as fit into one line. */
export function skippedLine(skipped: readonly SkippedFault[]): string[] {
  const names = [...new Set(skipped.map(({ name }) => oneLine(name)))];
  if (names.length === 0) return [];
  const lineWith = (shown: number): string => {
    const more = shown < names.length ? ` and ${names.length - shown} more` : '';
    return `skipped   ${names.slice(0, shown).join(', ')}${more} (reasons in the report)`;
  };
  let shown = names.length;
  while (shown > 1 && lineWith(shown).length > width) shown--;
  return [lineWith(shown)];
}
