import type { Checker } from '../../checker.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { ScanCheck } from './scan-check.ts';
import { readListings, scanOperations } from './scans.ts';

const spec: PropertySpec = {
  name: 'listings',
  writes: ['write', 'delete', 'txn'],
  reads: scanOperations,
  keys: 'shared',
  summary: 'scans in pages return each lasting key once, in order, and only keys and values that existed meanwhile',
  promise: 'listings are complete',
  promiseByKind: { phantom: onlyWritten, aborted: onlyWritten },
  counterexample: 'scan',
  violations: {
    missing: {
      kind: 'key not listed',
      headline: 'A scan missed[ {name},] a key that existed throughout',
      many: '{count} scans missed a key that existed throughout[, first {name}]',
      what: 'scans that missed a key',
    },
    phantom: {
      kind: 'phantom value',
      headline: 'A scan returned[ for {name}] a value that was never written',
      many: '{count} scans returned a value that was never written[, first for {name}]',
      what: 'pages with unwritten values',
    },
    aborted: {
      kind: 'failed write took effect',
      headline: 'A scan shows a write[ to {name}] that had failed',
      many: '{count} scans show a write that had failed[, first to {name}]',
      what: 'pages with failed writes',
    },
    deleted: {
      kind: 'deleted key listed',
      headline: 'A scan returned[ {name},] a key that did not exist',
      many: '{count} scans returned a key that did not exist[, first {name}]',
      what: 'pages with absent keys',
    },
    stale: {
      kind: 'stale read',
      headline: 'A scan returned an overwritten value[ of {name}]',
      many: '{count} scans returned an overwritten value[, first of {name}]',
      what: 'pages with stale values',
    },
    repeated: {
      kind: 'key listed twice',
      headline: 'A scan returned a key[, {name},] twice',
      many: '{count} scans returned a key twice[, first {name}]',
      what: 'pages with repeated keys',
    },
    unordered: {
      kind: 'keys out of order',
      headline: 'A scan returned a key[, {name},] out of order',
      many: '{count} scans returned a key out of order[, first {name}]',
      what: 'pages out of order',
    },
    outside: {
      kind: 'key outside the range',
      headline: 'A scan returned[ {name},] a key outside its range',
      many: '{count} scans returned a key outside their range[, first {name}]',
      what: 'pages with other keys',
    },
    torn: {
      kind: 'listing is no snapshot',
      headline: 'A listing shows a state that the keys never had together',
      what: 'torn listings',
    },
  },
};

/**
 * Checks scans that list a range of keys in pages, while other clients write and delete keys.
 *
 * A key that exists from the first request of a scan until its last response must appear exactly once. Every entry must
 * be in the range, in order, and have a value that its key can have had since the scan began. A scan can also declare
 * that each page, or all of them together, show the keys at one moment.
 *
 * The states of a key are derived from the times of its writes alone, so two scans are not compared with each other. All
 * keys are absent at first. Takes O(log n) for each write, and for each key that was ever written in the range of a scan.
 *
 * @example
 * import { listings } from 'faultline/checkers';
 *
 * export const checkers = () => [listings()];
 */
export function listings(...none: []): Checker {
  checkNoOptions('listings', none);
  return property(spec, (history, budget, { violations, skipped }) => {
    budget.claim(200 * history.length);
    const read = readListings(history, budget, skipped);
    const check = new ScanCheck(history, read, budget);
    let lastingKeys = 0;
    try {
      for (const scan of read.scans) lastingKeys += check.run(scan);
    } finally {
      // What was found stands, even if the budget runs out.
      check.report(violations);
    }
    const details = { scans: read.scans.length, lastingKeys, ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return {
      verdict: lastingKeys > 0 ? pass : undecided('no scan reached its end over a key that existed throughout'),
      details,
    };
  });
}
