/** How much a run has tested and checked. A replay says something about a fix only if it does about as much. */
import { z } from 'zod';
import { everyReplayedFault } from '../../run/verdict/incident-checks.ts';
import { progressChecker } from '../../run/verdict/witnesses.ts';
import { doubtKindSchema } from '../../store/doubt-schema.ts';
import { type Doubt, doubtRules } from '../../store/doubts.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { guaranteesSchema, type Observations, readObservations } from '../../store/observations.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { readLateSuccesses, type Successes } from './late-operations.ts';

export interface RunRecords {
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  /** Absent if the run has no such file. */
  readonly observations?: Observations | undefined;
  /** Only for a run that failed: the successes of its load that a replay does not repeat. */
  readonly lateSuccesses?: Successes | undefined;
}

export const statusFields = ['term', 'applied', 'digest'] as const;

/** Part of the format of kept findings. */
export const baselineSchema = z.strictObject({
  /** The successful operations, by phase and then by name. */
  successes: z.record(z.string(), z.record(z.string(), z.int())),
  /** The checkers that found a violation. */
  checkers: z.array(z.string()),
  /** The requested faults that the run lacked, as after shrinking. */
  absentFaults: z.array(z.string()),
  /** The run could not give the nodes their recorded roles. */
  missedRoles: z.literal(true).exactOptional(),
  /** Its other doubts that a replay may share. */
  doubts: z.array(z.strictObject({ kind: doubtKindSchema, subject: z.string().exactOptional() })).exactOptional(),
  isolation: z.string().exactOptional(),
  reads: z.enum(['linearizable', 'sequential', 'eventual']).exactOptional(),
  progressWithinMs: z.number().exactOptional(),
  guarantees: guaranteesSchema
    .pick({ operations: true, needs: true, logErrors: true, invariants: true, limits: true })
    .partial({ needs: true })
    .exactOptional(),
  /** What the nodes' statuses reported. */
  status: z.strictObject({ fields: z.array(z.enum(statusFields)), groups: z.int() }).exactOptional(),
});

export type Baseline = z.infer<typeof baselineSchema>;

/** The doubts of the run that failed, from the fields that store them. */
export const doubtsIn = ({ doubts = [], absentFaults, missedRoles }: Baseline): Pick<Doubt, 'kind' | 'subject'>[] => [
  ...doubts,
  ...absentFaults.map((subject) => ({ kind: 'untested-fault', subject }) as const),
  ...(missedRoles ? [{ kind: 'missed-role', subject: everyReplayedFault } as const] : []),
];

export function baselineOf({ record, verdict, observations, lateSuccesses = {} }: RunRecords): Baseline {
  const { isolation, reads } = record;
  const progressWithinMs = verdict.availability?.withinMs;
  const lateIn = (phase: string, f: string): number => (phase === 'load' ? (lateSuccesses[f] ?? 0) : 0);
  const successes = Object.entries(record.operations).map(([phase, counts]) => [
    phase,
    Object.fromEntries(Object.entries(counts).map(([f, { ok }]) => [f, ok - lateIn(phase, f)])),
  ]);
  // Without a bound, the checker of progress appears only when it fails.
  const violated = verdict.findings.filter((one) => one.verdict === 'violation' && one.checker !== progressChecker);
  const shareable = verdict.doubts.filter(({ kind }) => doubtRules[kind].isShareable);
  const hasMissedRoles = shareable.some(({ kind }) => kind === 'missed-role');
  const doubts = shareable
    .filter(({ kind }) => kind !== 'untested-fault' && kind !== 'missed-role')
    .map(({ kind, subject }) => ({ kind, ...(subject !== undefined && { subject }) }));
  return {
    successes: Object.fromEntries(successes),
    checkers: [...new Set(violated.map(({ checker }) => checker))],
    absentFaults: shareable.flatMap(({ kind, subject = '' }) => (kind === 'untested-fault' ? subject : [])),
    ...(hasMissedRoles && { missedRoles: true }),
    ...(doubts.length > 0 && { doubts }),
    ...(isolation !== undefined && { isolation }),
    ...(reads !== undefined && { reads }),
    ...(progressWithinMs !== undefined && { progressWithinMs }),
    ...(observations && { guarantees: guaranteesIn(observations), status: statusIn(observations) }),
  };
}

function guaranteesIn({ guarantees }: Observations): NonNullable<Baseline['guarantees']> {
  const { operations, needs, progress, logErrors, invariants, limits } = guarantees;
  return {
    operations,
    ...(progress && { needs }),
    ...(logErrors && { logErrors }),
    ...(invariants && { invariants }),
    ...(limits && { limits }),
  };
}

export const statusIn = ({ statuses }: Observations): NonNullable<Baseline['status']> => ({
  fields: statusFields.filter((field) => statuses.some((sample) => sample[field] !== undefined)),
  groups: new Set(statuses.flatMap(({ group }) => group ?? [])).size,
});

/** Undefined if the run has no record or no verdict. */
export async function readRunRecords(directory: string): Promise<RunRecords | undefined> {
  const [record, verdict, observed] = await Promise.all([
    readRunRecord(directory),
    readVerdictRecord(directory),
    readObservations(directory),
  ]);
  if (!record.ok || !verdict.ok) return undefined;
  const hasFailed = verdict.record.verdict === 'violation' || verdict.record.suspect !== undefined;
  return {
    record: record.record,
    verdict: verdict.record,
    ...(observed.ok && { observations: observed.record }),
    ...(hasFailed && { lateSuccesses: await readLateSuccesses(directory) }),
  };
}
