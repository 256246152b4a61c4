/** The kinds of job that a queue carries: runs, and those of the extensions. */
import { type JobKind, kindNamed, type WorkUnit } from '../../run/jobs/job.ts';
import { runKind } from '../../run/jobs/run-kind.ts';
import { extensions } from '../index.ts';

export const jobKinds: readonly JobKind[] = [
  runKind,
  ...(await Promise.all(extensions.flatMap(({ jobKind }) => jobKind?.() ?? []))),
];

export const kindOf = ({ kind }: Pick<WorkUnit, 'kind'>): JobKind => kindNamed(jobKinds, kind);

export const describeUnit = (unit: WorkUnit): string => kindOf(unit).describe(unit);
