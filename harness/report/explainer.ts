import type { Explainer } from '../diagnosis/run-facts.ts';
import { extensions } from '../extensions/index.ts';
import type { RunRecord } from '../store/run-record.ts';

/** Loads what an extension adds to the diagnosis of a stored run. */
export const explainerOf = (run: RunRecord | undefined): Promise<Explainer> | undefined =>
  run && extensions.flatMap((extension) => extension.explainer?.(run) ?? [])[0];
