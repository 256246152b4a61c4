/** The prefix of each line in a simulated node's log: the time since the start of the run. */
import { nsPerSecond } from './time.ts';

export const virtualTimestamp = (atNs: number): string => `[${(atNs / nsPerSecond).toFixed(6).padStart(11)}] `;

export function parseVirtualTimestamp(line: string): { readonly atNs: number; readonly text: string } | undefined {
  const match = /^\[ *(\d+\.\d{6})\] /.exec(line);
  return match === null ? undefined : { atNs: Number(match[1]) * nsPerSecond, text: line.slice(match[0].length) };
}
