import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { isWrittenAndUnread } from '../common/final-reads.ts';
import { LogCheck } from './log-check.ts';
import { checkFinalReaders, noteUnconfirmed } from './log-coverage.ts';
import { parseLogRecords } from './log-records.ts';

const spec: PropertySpec = {
  name: 'log',
  writes: ['produce'],
  reads: ['fetch'],
  summary: 'produce, fetch: one log with offsets, in which nothing is lost, moved, repeated or skipped',
  promise: 'a log keeps its records in order',
  promiseByKind: { phantom: onlyWritten },
  violations: {
    lost: {
      kind: 'lost record',
      headline: 'A record[ of {key}] was lost',
      many: '{count} records were lost',
      what: 'lost records',
    },
    overwritten: {
      kind: 'overwritten record',
      headline: 'Two records had the same offset',
      what: 'records with a reused offset',
    },
    duplicate: { kind: 'repeated element', headline: 'A record was in the log twice', what: 'duplicate records' },
    phantom: {
      kind: 'phantom value',
      headline: 'A fetched record was never produced',
      what: 'fetches of records that were never produced',
    },
    reordered: {
      kind: 'wrong order',
      headline: 'A record was ordered before an earlier one',
      what: 'reordered records',
    },
    backwards: {
      kind: 'wrong order',
      headline: 'The offsets of a fetch went backwards',
      what: 'fetches that went backwards',
    },
    skipped: { kind: 'skipped record', headline: 'A fetch skipped a record', what: 'fetches that skipped records' },
  },
};

/**
 * Checks that all clients see a single append-only log that retains every acknowledged record.
 *
 * `produce` appends a unique element and returns its offset. `fetch` takes an offset and returns the records from there on,
 * as a list of `[offset, element]`. Offsets may have gaps, and a fetch may stop early or lag behind.
 *
 * Violations:
 * - `lost`: a record was acknowledged or fetched, but a final reader passed its offset or reached the end without it;
 * - `overwritten`: two elements at one offset;
 * - `duplicate`: one element at two offsets;
 * - `phantom`: a fetched element that had not been produced yet, or whose produce failed;
 * - `reordered`: an element precedes one that was in the log before its produce started;
 * - `backwards`: the offsets in a fetch do not increase, or start before the requested offset;
 * - `skipped`: a fetch omits a record but includes a later one.
 *
 * Only fetches marked as final (`phase`) can prove that the tail of a log is missing. If a node's last final fetch
 * fails before the node has returned every record, the verdict is undecided. Logs that delete or compact records
 * are reported as violations. Runs in O(n log n) time in the number of fetched records.
 *
 * @example
 * import { log, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"produce","value":"a"}
 * {"process":0,"type":"ok","f":"produce","value":1}
 * {"process":1,"type":"invoke","f":"fetch","value":0}
 * {"process":1,"type":"ok","f":"fetch","value":[[1,"b"]]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(log().check(read.history, limits).verdict.kind); // violation
 */
export const log = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    budget.claim(512 * history.values.size);
    const tally = { acknowledged: 0, neverFetched: 0 };
    const notes = new Notes(history);
    const fetch = history.names.find('fetch');
    let undecidedReason: string | undefined;
    for (const { key, operations } of byKey(history)) {
      const records = parseLogRecords(history, operations, budget, skipped, notes);
      const check = new LogCheck(history, ofKey(history, key), records, violations, budget);
      tally.acknowledged += records.acknowledged.length;
      tally.neverFetched += check.neverFetched;
      const attempts = Array.from(operations).filter((op) => history.f[op] === fetch);
      const failedReader = checkFinalReaders(history, ofKey(history, key), records, attempts, notes);
      undecidedReason ??= check.unproven ?? failedReader;
      if (!violations.any && check.neverFetched === 0) noteUnconfirmed(history, ofKey(history, key), records, notes);
      if (records.acknowledged.length === 0 && isWrittenAndUnread(history, operations, ['produce'], ['fetch']))
        undecidedReason ??= `the log${ofKey(history, key)} was written and never read`;
    }
    const details = { ...tally, ...violations.details(history), ...notes.details() };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.acknowledged === 0) return { verdict: undecided('no produce is known to have succeeded'), details };
    if (undecidedReason !== undefined) return { verdict: undecided(undecidedReason), details };
    const unread = `${tally.neverFetched} of ${tally.acknowledged} acknowledged records were never fetched: read every log to its end`;
    return { verdict: tally.neverFetched === 0 ? pass : undecided(unread), details };
  });
