import type { Failure } from '../failure.ts';
import { inFigures, withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { type FailureKind, firstFailureOf } from './properties.ts';

/** Keyed by kind of violation. A reused offset comes first, because it also loses records. */
const kinds: Readonly<Record<string, FailureKind>> = {
  overwritten: {
    kind: 'overwritten record',
    headline: (count) => withCount('Two records had the same offset', count),
    what: 'records with a reused offset',
  },
  lost: {
    kind: 'lost record',
    headline: (count) => (count === 1 ? 'A record was lost' : `${inFigures(count)} records were lost`),
    what: 'lost records',
    moment: 'sent',
  },
  duplicate: {
    kind: 'repeated element',
    headline: (count) => withCount('A record had two offsets', count),
    what: 'duplicate records',
  },
  phantom: {
    kind: 'phantom value',
    headline: (count) => withCount('A polled record was never sent successfully', count),
    what: 'polls of records that were never sent',
  },
  reordered: {
    kind: 'wrong order',
    headline: (count) => withCount('A send got a lower offset than an earlier one', count),
    what: 'reordered records',
  },
  backwards: {
    kind: 'wrong order',
    headline: (count) => withCount('The offsets of a poll went backwards', count),
    what: 'polls that went backwards',
  },
  skipped: {
    kind: 'skipped record',
    headline: (count) => withCount('A poll skipped a record', count),
    what: 'polls that skipped records',
  },
  'committed-ahead': {
    kind: 'wrong committed offset',
    headline: (count) => withCount('A committed offset was beyond an unprocessed record', count),
    what: 'assignments with a committed offset that is too high',
  },
};

export const kafkaFailure = (evidence: Evidence): Failure | undefined => firstFailureOf(kinds, evidence);
