import type { CiResults } from '../../report/ci/results.ts';
import type { CampaignHead } from '../../report/overview/updates.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';
import type { Paint } from '../../support/terminal.ts';

/** What an extension concludes from the record of a campaign that it has planned. It replaces the usual summary. */
export interface Conclusion {
  readonly verdict: ExitOutcome;
  readonly headline: string;
  /** For the page of a campaign that has ended. */
  readonly head: Partial<CampaignHead>;
  sections(paint: Paint, reportOf: (id: string) => string | undefined): string[][];
  ciResults(): CiResults;
}
