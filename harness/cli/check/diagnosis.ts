import { dirname } from 'node:path';
import type { History } from '../../../checkers/history/history.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { fallbackDiagnosis } from '../../diagnosis/fallback.ts';
import { diagnoseInvariant } from '../../diagnosis/invariant.ts';
import { factsOf, lastNs } from '../../diagnosis/run-facts.ts';
import { withStoredStatements } from '../../diagnosis/statements.ts';
import { explainerOf } from '../../report/explainer.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { invariantsIn } from '../../store/invariants.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { observationsIn } from '../../store/observations.ts';
import { readActions } from '../../store/read-actions.ts';
import { findingRecord } from '../../store/run-record.ts';
import type { CheckedFile } from './check-file.ts';
import { findingsOf } from './findings.ts';

/** Diagnoses a violation in the history of a stored run. In other histories, only a violated invariant is diagnosed. */
export async function diagnosisOf(
  { verdict, history, results }: CheckedFile,
  path: string,
): Promise<Diagnosis | undefined> {
  if (verdict.kind !== 'violation' || history === undefined) return undefined;
  try {
    return await diagnoseFile(results, history, path);
  } catch (error) {
    const findings = results.map(({ checker, verdict }) => findingRecord({ checker, verdict }));
    return fallbackDiagnosis(findings, lastNs(history), error);
  }
}

async function diagnoseFile(
  results: CheckedFile['results'],
  history: History,
  path: string,
): Promise<Diagnosis | undefined> {
  const directory = dirname(path);
  const run = await readRunRecord(directory);
  if (!run.ok)
    return invariantsIn(results).length === 0
      ? undefined
      : diagnoseInvariant(history, factsOf(history, { run: undefined, schedule: undefined }));
  const facts = factsOf(history, {
    run: run.record,
    explain: await explainerOf(run.record),
    schedule: await readActions(directory),
    observations: await observationsIn(directory),
  });
  const diagnosis = diagnose({ history, findings: findingsOf(results, history), facts });
  const stored = await readVerdictRecord(directory);
  const earlier = stored.ok ? stored.record.diagnosis : undefined;
  return (
    diagnosis && {
      ...withStoredStatements(diagnosis, earlier),
      ...(earlier?.expected && { expected: earlier.expected }),
    }
  );
}
