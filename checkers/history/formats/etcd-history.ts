import { initialWrites } from './etcd-initial.ts';
import { isGarbled, WrittenKeys } from './etcd-keys.ts';
import { type Exchange, type Range, type Result, type Step, stepsOf, textOf, unknownOption } from './etcd-requests.ts';
import { hasRevision, revisionIntervals } from './etcd-revisions.ts';
import { compareTimes, emitIntervals, type Interval } from './interval-events.ts';
import type { EventSink } from './jsonl.ts';

/** A request's access to one key, as an operation of the `kv` model. */
type Access = Pick<Interval, 'completion'> & { readonly call: Interval['call'] & { readonly key: string } };

/**
 * Emits events for the requests that etcd's robustness tests record. Each key that a request touches becomes a separate
 * operation, as does the revision of its response. This is weaker than etcd's guarantees, so any violation is real. A
 * warning lists what is not checked.
 */
export function emitEtcdHistory(unsorted: readonly Exchange[], sink: EventSink): void {
  const exchanges = unsorted.toSorted((a, b) => compareTimes(a.from, b.from));
  if (isSingleClient(exchanges)) {
    const what = 'the file has the operations of only one client, which may have read what others wrote';
    sink.refuse({ line: 1, what, right: 'join the files of all clients: cat client-*/operations.json' });
    return;
  }
  const translation = new Translation(new WrittenKeys(exchanges), sink);
  const requests = exchanges.map((exchange) => ({ exchange, accesses: translation.accesses(exchange) }));
  const intervals = requests.flatMap(({ exchange, accesses }): Interval[] => {
    const { client, from, to, line } = exchange;
    // A process has one operation at a time, so further keys of a request get processes such as 7/2.
    const processOf = (at: number) => (at === 0 ? client : `${client}/${at + 1}`);
    return accesses.map((access, at) => ({ client: processOf(at), from, to, line, ...access }));
  });
  const keys = new Set(intervals.map(({ call }) => call.key));
  let revisionKey = '(revision)';
  while (keys.has(revisionKey)) revisionKey = `(${revisionKey})`;
  emitIntervals(initialWrites(requests).concat(intervals, revisionIntervals(exchanges, revisionKey)), sink);
  translation.warnOfUnchecked();
}

const read = (key: string, value: string | null): Access => ({
  call: { f: 'read', key },
  completion: { type: 'ok', value },
});

/** Asserts that the key exists, as a failed comparison with "absent". */
const exists = (key: string): Access => ({
  call: { f: 'cas', key, value: [null, null] },
  completion: { type: 'ok', value: [null, null], result: false },
});

const maybeDeleted = (key: string): Access => ({ call: { f: 'delete', key }, completion: { type: 'info' } });

class Translation {
  private readonly keys: WrittenKeys;
  private readonly sink: EventSink;
  /** The number of requests with each aspect that is not checked. */
  private readonly unchecked = new Map<string, number>();
  /** The unchecked aspects of the current request. */
  private readonly skipped = new Set<string>();

  constructor(keys: WrittenKeys, sink: EventSink) {
    this.keys = keys;
    this.sink = sink;
  }

  accesses(exchange: Exchange): Access[] {
    const { skipped } = this;
    const { request, response } = exchange;
    const accesses = stepsOf(exchange).flatMap(({ step, result }) => this.ofStep(step, result, exchange));
    if (accesses.length > 1) skipped.add('atomicity across keys and steps');
    if (request.Txn?.Conditions?.length) skipped.add('conditions of transactions');
    if (request.Type === 'compact' || request.Type === 'defragment') skipped.add('compaction and defragmentation');
    else if (response !== undefined)
      skipped.add(hasRevision(exchange) ? 'gaps between revisions' : 'missing revisions');
    if (request.Type === 'leaseGrant' || request.Type === 'leaseRevoke') skipped.add('leases');
    // A key is deleted with its lease, unless it was rewritten without the lease.
    for (const key of this.keys.leasedBy(request.LeaseRevoke?.LeaseID)) accesses.push(maybeDeleted(key));
    const usable = accesses.filter(({ call }) => !isGarbled(call.key));
    if (usable.length < accesses.length) skipped.add('keys that are not UTF-8');
    for (const aspect of skipped) this.unchecked.set(aspect, (this.unchecked.get(aspect) ?? 0) + 1);
    skipped.clear();
    return usable;
  }

  warnOfUnchecked(): void {
    if (this.unchecked.size === 0) return;
    const aspects = Array.from(
      this.unchecked,
      ([aspect, count]) => `${aspect} (${count} request${count === 1 ? '' : 's'})`,
    );
    const what = `not checked in this etcd history: ${aspects.join(', ')}`;
    this.sink.warn({ line: 1, what, right: 'a pass does not cover these' });
  }

  private ofStep({ Type, Range = {}, Put, Delete }: Step, result: Result | undefined, exchange: Exchange): Access[] {
    if (Type === 'range-operation') {
      if (result !== undefined) return this.reads(Range, result, exchange);
      this.skipped.add('errors of reads');
      return [];
    }
    const option =
      Type === 'put-operation' ? unknownOption(Put, ['Key', 'Value', 'LeaseID']) : unknownOption(Delete, ['Key']);
    if (option !== undefined || (Type !== 'put-operation' && Type !== 'delete-operation')) {
      const what = `the request has a step of type ${Type}${option === undefined ? '' : ` with the option ${option}`}`;
      this.sink.refuse({ line: exchange.line, what, right: 'expected a range, or a put or delete of one key' });
      return [];
    }
    if (Type === 'put-operation') {
      const value = textOf(Put?.Value);
      const completion = result === undefined ? ({ type: 'info' } as const) : ({ type: 'ok', value } as const);
      return [{ call: { f: 'write', key: Put?.Key ?? '', value }, completion }];
    }
    const deletion = maybeDeleted(Delete?.Key ?? '');
    return [
      result === undefined ? deletion : { ...deletion, completion: { type: 'ok', result: (result.Deleted ?? 0) > 0 } },
    ];
  }

  private reads(range: Range, result: Result, exchange: Exchange): Access[] {
    const { Start = '', End, Limit = 0, KeysOnly, Revision = 0 } = range;
    const option = unknownOption(range, ['Start', 'End', 'Limit', 'KeysOnly', 'Revision']);
    if (option !== undefined || (Revision > 0 && Revision !== exchange.response?.Revision)) {
      this.skipped.add(option === undefined ? 'contents of reads at old revisions' : `reads with the option ${option}`);
      return [];
    }
    const found = (result.KVs ?? []).map(({ Key = '', Value }) => (KeysOnly ? exists(Key) : read(Key, textOf(Value))));
    if (found.length > 0) this.skipped.add('ModRevision and Version of keys');
    if (!End) return found.length > 0 ? found : [read(Start, null)];
    this.skipped.add('Count, Limit, bounds and order of range responses');
    if (isGarbled(Start) || isGarbled(End)) this.skipped.add('keys that are not UTF-8');
    // The limit of a range inside a transaction is not recorded, so only Count shows that it was reached.
    const isTruncated =
      Limit > 0 && found.length >= Limit
        ? result.Count !== found.length
        : exchange.request.Type === 'txn' && (result.Count ?? 0) > found.length;
    return found.concat(this.keys.missingFrom(range, result, isTruncated, exchange).map((key) => read(key, null)));
  }
}

/** A single client issues requests sequentially, and gets a new id only after a failed request. */
function isSingleClient(exchanges: readonly Exchange[]): boolean {
  return (
    exchanges.length > 1 &&
    exchanges.every(({ from, client }, at) => {
      const last = exchanges[at - 1];
      return (
        last === undefined || (from > (last.to ?? last.from) && (client === last.client || last.response === undefined))
      );
    })
  );
}
