/** The faults of a run in words. */
import { formatList } from '../../diagnosis/grammar.ts';
import { count, counted, seconds } from '../../support/format.ts';
import type { Report } from './report.ts';

type JudgedRun = Pick<Report, 'run' | 'verdict'>;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

/** By kind, as a campaign counts them. One injection of a random walk or of a scenario has several faults. */
function faultCounts({ run, verdict }: JudgedRun): (readonly [string, number])[] {
  const byKind = Object.entries(verdict?.reached?.faults ?? {});
  const counts = byKind.length > 0 ? byKind : (run?.faults ?? []).map((one) => [one.name, one.injections] as const);
  return counts.filter(([, times]) => times > 0);
}

/** `12 faults: partition (9) and kill (3)`. Undefined if there were none. */
export function describeFaults(report: JudgedRun): string | undefined {
  const counts = faultCounts(report);
  if (counts.length === 0) return undefined;
  const kinds = counts.map(([name, times]) => (counts.length === 1 ? name : `${name} (${count(times)})`));
  return `${counted(sum(counts.map(([, times]) => times)), 'fault')}: ${formatList(kinds)}`;
}

/** How many injections were measured to take effect, and how many faults they had if that is another number. */
export function describeProof(report: JudgedRun): string {
  const faults = report.run?.faults ?? [];
  const injections = sum(faults.map((fault) => fault.injections));
  const total = sum(faultCounts(report).map(([, times]) => times));
  if (injections === 0) return total === 0 ? 'no faults were requested' : `the run had ${counted(total, 'fault')}`;
  const proven = count(sum(faults.map((fault) => fault.proven)));
  const share =
    total === injections
      ? `${proven} of ${counted(total, 'fault')}`
      : `${counted(total, 'fault')} in ${counted(injections, 'injection')}, ${proven} of those`;
  return `${share} proven to have taken effect`;
}

export const describeProgressTest = (fromNs: number): string =>
  `The faults from ${seconds(fromNs)} on were not requested. They are the progress test: after the load, a simulated run takes a minority of the nodes away, to see whether the others still serve.`;

/** The names and seeds of a recipe's steps matter only in a command. */
export const describeNemesis = (nemesis: string): string =>
  nemesis.replace(
    /random-walk:steps:([^,]+)(,?)/,
    (_, steps: string, more: string) => `${counted(steps.split(':').length, 'given step')}${more && ' of '}`,
  );
