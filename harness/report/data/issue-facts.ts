import type { Reproduction } from '../../store/reproduction.ts';
import type { ViolationRecord } from '../../store/violation-record.ts';

/** What only the text for an issue shows. */
export interface IssueFacts {
  /** Absent for an imported history, and for a run without `violation.json`. */
  readonly record?: ViolationRecord;
  readonly reproduction?: Reproduction;
  /** One line for each start and end of a fault, in time order. Absent if the faults were not recorded. */
  readonly faults?: readonly string[];
  readonly hadPowerLoss: boolean;
  /** Lines of the logs that mention a version. */
  readonly versionLines: readonly string[];
}
