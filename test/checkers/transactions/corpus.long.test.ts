import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { type Anomaly, forbids, type Isolation } from '../../../checkers/transactions/isolation.ts';
import type { TransactionModel } from '../../../checkers/transactions/model.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { describeCorpus } from '../corpus.ts';

interface Recorded {
  readonly name: string;
  readonly workload: TransactionModel;
  readonly history: readonly LooseEvent[];
  /** Indexed by options and isolation level. */
  readonly elle: Readonly<Record<string, { readonly anomaly_types?: readonly string[]; readonly error?: string }>>;
}

/** Where we differ from Elle, and why. */
const differences: readonly { readonly why: string; readonly found: Readonly<Record<string, readonly Anomaly[]>> }[] = [
  {
    why: 'the reads in an info event were not observed by a client, so faultline treats them as unknown',
    found: { 'la-info-g1c': [] },
  },
  {
    why: 'Elle throws an AssertionError',
    found: { 'la-internal-reread-garbage': ['garbage-read', 'internal'], 'la-pending-invoke-read': [] },
  },
  {
    why: 'Adya requires a transaction to read its own last write, and no later one, at every level; Elle only at stronger levels',
    found: {
      'la-future-read': ['future-read'],
      'la-internal-append': ['missed-own-write'],
      'la-internal-append-nil': ['missed-own-write'],
      'rw-internal-write': ['missed-own-write'],
    },
  },
  {
    why: 'Repeatable read forbids non-repeatable reads; Elle compares only the first read with the writes of others',
    found: { 'rw-internal-reread': ['internal'] },
  },
  {
    why: 'Elle does not check for this anomaly',
    found: { 'rw-future-read': ['future-read'], 'rw-garbage-read': ['garbage-read'] },
  },
  {
    why:
      'Elle reports a cyclic version order, or assumes the order at every level, when it is configured to derive ' +
      'the order from processes or real time. Only the strong levels imply such an order, and only they are ruled out here, ' +
      'by a cycle of transactions',
    found: {
      'rw-cyclic-versions': ['G-single-process'],
      'rw-g0-realtime': ['G-single-realtime'],
      'rw-g0-sequential-keys': ['G-single-process'],
      'rw-nemesis-ops': ['G-single-realtime'],
      'rw-stale': ['G-single-realtime'],
      'rw-stale-cross-key': ['G-single-realtime'],
      'rw-stale-nil': ['G-single-realtime'],
      'rw-stale-nil-process': ['G-single-process'],
    },
  },
  {
    why: 'writes follow reads within a transaction only from read committed up, so this does not rule out weaker levels',
    found: { 'rw-cyclic-versions-wfr': ['G1c'], 'rw-lost-update': ['lost-update', 'G2-item'] },
  },
];

describeCorpus('anomalies that Elle has found', (corpus) => {
  const directory = join(corpus, 'transactions');

  test.each(readdirSync(directory))('%s', (file) => {
    const { name, workload, history, elle } = JSON.parse(readFileSync(join(directory, file), 'utf8')) as Recorded;
    const { anomalies } = checkTransactions(workload, historyOf(history));
    const found = anomalies.map(({ anomaly }) => anomaly);
    const difference = differences.find((known) => name in known.found);
    if (difference !== undefined) {
      expect(found).toEqual(difference.found[name]);
      return;
    }
    const comparable = Object.entries(elle).filter(([level]) =>
      level.startsWith(assumption(level.split('/')[1]!, workload)),
    );
    const ours = comparable.map(([level]) => [level, forbidden(found, level)]);
    const theirs = comparable.map(([level, answer]) => [level, known(answer.anomaly_types ?? [])]);
    expect(Object.fromEntries(ours)).toEqual(Object.fromEntries(theirs));
  });
});

/** The assumptions about registers that Elle needs as options, and that follow from the level here. */
function assumption(isolation: string, workload: TransactionModel): string {
  if (workload === 'list-append') return 'default/';
  if (isolation === 'strict-serializable') return 'linearizable-keys/';
  return isolation.startsWith('strong-session') ? 'sequential-keys/' : 'wfr-keys/';
}

/** Elle does not report these, but finds the cycle that accompanies each. */
const unknownToElle: ReadonlySet<Anomaly> = new Set(['fractured-read', 'write-conflict']);

/** The anomalies that a level forbids, as Elle calls them. */
function forbidden(found: readonly Anomaly[], level: string): string[] {
  const isolation = level.split('/')[1] as Isolation;
  const names = found
    .filter((anomaly) => forbids(isolation, anomaly) && !unknownToElle.has(anomaly))
    .map((anomaly) => anomaly.replace(/^(G-single|G-nonadjacent)/, '$1-item'))
    // Elle checks one form at a time, and process order is part of real-time order.
    .map((name) => (isolation === 'strict-serializable' ? name.replace('-process', '-realtime') : name));
  return names.sort();
}

/** A history without any dependencies is not an anomaly. */
const known = (anomalies: readonly string[]): string[] =>
  anomalies.filter((name) => name !== 'empty-transaction-graph').sort();
