/** Describes races with the fields of a run. They have no seed, planted bugs or history of operations. */
import { basename, dirname } from 'node:path';
import { counted } from '../support/format.ts';
import type { RunHead, StoredHead, VerdictHead } from './head.ts';
import type { RaceRecord } from './race-record.ts';

const common = { workload: 'races', seed: 0, bugs: [], operations: {}, opsPerSecond: 0 };
const endings = { violation: 'failed', undecided: 'could not be decided', pass: 'passed' };

const bySeverity = ['violation', 'undecided', 'pass'] as const;

export function verdictOfRaces({ results }: RaceRecord): VerdictHead {
  const verdict = bySeverity.find((kind) => results.some((result) => result.verdict === kind));
  if (verdict === undefined) return { verdict: 'undecided', why: 'no race was explored' };
  const { length } = results.filter((result) => result.verdict === verdict);
  const summary = results.find(({ routes }) => routes !== undefined);
  return { verdict, why: summary?.why ?? `${length} of ${counted(results.length, 'race')} ${endings[verdict]}` };
}

export function headOfRaces(record: RaceRecord): StoredHead {
  const { name, startedAt, settings, replay, results } = record;
  const run = {
    ...common,
    system: name,
    nemesis: settings.faults.join(',') || 'none',
    environment: settings.environment,
    startedAt,
    command: [...replay],
    races: results.map(({ race, verdict, why, findings }) => ({ race, verdict, why, findings: findings.length })),
  };
  return { kind: 'races', run, verdict: verdictOfRaces(record) };
}

/** The record of races is written last. Until then, only the name from `createRunDirectory` describes them. */
export function unfinishedRaces(directory: string): RunHead | undefined {
  const group = /^(.+)-races-(none|kill|lost-reply|kill,lost-reply)$/.exec(basename(dirname(directory)));
  const time = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)-0(-\d+)?$/.exec(basename(directory));
  if (group === null || time === null) return undefined;
  const startedAt = `${time[1]}-${time[2]}-${time[3]}:${time[4]}:${time[5]}`;
  return { ...common, system: group[1]!, nemesis: group[2]!, environment: '', startedAt, command: [], races: [] };
}
