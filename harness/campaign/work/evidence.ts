import { cp } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { RunResult } from './unit.ts';

export interface Evidence {
  readonly id: string;
  readonly from: string;
}
type Packed = { result: RunResult; evidence?: Evidence };

export async function packRun(result: RunResult, store: string): Promise<Packed> {
  if (result.result.kind !== 'summary') return { result };
  const { dir } = result.result.summary;
  return { result, evidence: { id: relative(store, dir), from: dir } };
}

export async function unpackRun({ result, evidence }: Packed, store: string): Promise<RunResult> {
  if (evidence === undefined || result.result.kind !== 'summary') return result;
  const dir = join(store, evidence.id);
  await cp(evidence.from, dir, { recursive: true });
  return {
    ...result,
    result: { kind: 'summary', summary: { ...result.result.summary, dir, report: join(dir, 'report.html') } },
  };
}
