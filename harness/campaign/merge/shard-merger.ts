import type { CiResults } from '../../report/ci/results.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';

/** What `faultline merge` does with the shards of an extension's command. */
export interface ShardMerger {
  /** The ids of its readable records, if it keeps them beside those of campaigns. */
  recordIds?(store: string): Promise<string[]>;
  /** `damaged` has one message for each record whose verdicts are lost. */
  merge(
    stores: readonly string[],
    target: string,
    isJson: boolean,
  ): Promise<{ merged: MergedShards[]; damaged: string[] }>;
}

/** The shards of one command. */
export interface MergedShards {
  readonly verdict: ExitOutcome;
  readonly notes: readonly string[];
  readonly text: string;
  readonly json: object;
  readonly results: CiResults;
  /** What a case of `results` is. */
  readonly noun: string;
}
