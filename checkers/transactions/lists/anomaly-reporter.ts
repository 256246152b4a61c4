import { ABSENT, FAILED } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import type { AnomalyCollector, AnomalyDescription } from '../findings.ts';
import type { Anomaly } from '../isolation.ts';
import type { MicroOperations } from '../micro-operations.ts';
import { describeAppend, describeRead, elementText, listText } from './describe.ts';

/** Reports and describes anomalies in list reads. Arguments are rows; elements are ids in `atoms.parts`. */
export class ListAnomalyReporter {
  private readonly micro: MicroOperations;
  private readonly seen: Int32Array;
  private readonly findings: AnomalyCollector;

  constructor(micro: MicroOperations, seen: Int32Array, findings: AnomalyCollector) {
    this.micro = micro;
    this.seen = seen;
    this.findings = findings;
  }

  /** A read contains an element that no transaction appended (`append` is `ABSENT`) or that a failed one did. */
  unwritten(read: number, element: number, append: number): void {
    const { micro } = this;
    const reader = micro.op[read]!;
    const writer = append === ABSENT ? ABSENT : micro.op[append]!;
    const elementName = () => canonical(micro.atoms.parts.get(element));
    if (writer === ABSENT) {
      this.add(
        'garbage-read',
        [read],
        (name) => `${name(reader)} ${describeRead(micro, read)}, but no transaction appended ${elementName()}`,
      );
    } else if (micro.history.precedes(reader, writer)) {
      this.add('garbage-read', [read], (name) => {
        return `${name(reader)} ${describeRead(micro, read)} before any transaction appended ${elementName()}: ${name(writer)}, which failed, started only later`;
      });
    } else {
      this.add('G1a', [read], (name) => {
        const writers = this.failedWriters(append, reader).map(name);
        const failure = `${writers.join(' and ')}${writers.length > 1 ? ' each' : ''} ${describeAppend(micro, append)} and failed`;
        return `${failure}, but ${name(reader)} ${describeRead(micro, read)}`;
      });
    }
  }

  /** All failed transactions that could be the source of the element. They cannot be distinguished. */
  private failedWriters(append: number, reader: number): number[] {
    const { op, key, value, history } = this.micro;
    const isSame = (row: number): boolean =>
      key[row] === key[append] && value[row] === value[append] && this.micro.isWrite(row);
    return Array.from(op.keys())
      .filter((row) => isSame(row) && history.outcome[op[row]!] === FAILED && !history.precedes(reader, op[row]!))
      .map((row) => op[row]!);
  }

  /** A committed append follows the append of a failed transaction in the list. */
  dirtyUpdate(failed: number, append: number): void {
    const { micro } = this;
    const op = micro.op[failed]!;
    const by = micro.op[append]!;
    this.add('dirty-update', [], (name) => {
      return `${name(op)} ${describeAppend(micro, failed)} and failed, but the ${elementText(micro, append)} of ${name(by)} follows it in the list`;
    });
  }

  duplicateElement(read: number, element: number): void {
    const { micro } = this;
    this.add('duplicate-elements', [read], (name) => {
      return `${name(micro.op[read]!)} ${describeRead(micro, read)}, with ${canonical(micro.atoms.parts.get(element))} twice`;
    });
  }

  /** Two reads returned lists of which neither is a prefix of the other. */
  divergentReads(read: number, other: number): void {
    const { micro } = this;
    const op = micro.op[read]!;
    const by = micro.op[other]!;
    this.add('incompatible-order', [read, other], (name) => {
      return `${name(op)} ${describeRead(micro, read)}, and ${name(by)} ${describeRead(micro, other)}: neither list is a prefix of the other`;
    });
  }

  /** The two appends of one transaction are in the wrong order, or the first one is missing. */
  misorderedAppends(first: number, second: number, read: number): void {
    const { micro } = this;
    this.add('incompatible-order', [read], (name) => {
      const own = `${name(micro.op[first]!)} ${describeAppend(micro, first)}, and then ${elementText(micro, second)}`;
      return `${own}, but ${name(micro.op[read]!)} ${describeRead(micro, read)}`;
    });
  }

  /** A read contains an element that its own transaction appended later. */
  futureRead(read: number, append: number): void {
    const { micro } = this;
    const op = micro.op[read]!;
    this.add(
      'future-read',
      [read],
      (name) => `${name(op)} ${describeRead(micro, read)}, and only then ${describeAppend(micro, append)}`,
    );
  }

  /** A read ends with an append that was not its transaction's last append to the key. */
  intermediateRead(read: number, append: number): void {
    const { micro } = this;
    const op = micro.op[read]!;
    const writer = micro.op[append]!;
    this.add('G1b', [read], (name) => {
      return `${name(op)} ${describeRead(micro, read)}, and ${name(writer)} appended more after that, in the same transaction`;
    });
  }

  /** Two reads of the same key in one transaction disagree. */
  inconsistentReads(earlier: number, later: number): void {
    const { micro } = this;
    const op = micro.op[later]!;
    this.add(
      'internal',
      [later],
      (name) => `${name(op)} ${describeRead(micro, earlier)}, and then ${describeRead(micro, later)}`,
    );
  }

  /** A transaction saw one append of another transaction, but missed a second one. */
  fracturedRead(read: number, append: number, otherRead: number, missing: number): void {
    const { micro } = this;
    const op = micro.op[read]!;
    const by = micro.op[append]!;
    this.add('fractured-read', [read], (name) => {
      const both = `${name(by)} ${describeAppend(micro, append)} and ${describeAppend(micro, missing)}`;
      return `${both}, and ${name(op)} saw only one of them: it ${describeRead(micro, read)}, and ${describeRead(micro, otherRead)}`;
    });
  }

  /** A transaction read a key and then appended to it after another transaction's append, which it had not seen. */
  lostUpdate({ read, append }: Update, other: Update): void {
    const { micro, seen } = this;
    const op = micro.op[append]!;
    const by = micro.op[other.append]!;
    this.add('lost-update', [read, other.append], (name) => {
      if (other.read === ABSENT || seen[other.read] !== seen[read]) {
        const late = `${name(op)} ${describeRead(micro, read)}, and then ${describeAppend(micro, append)}`;
        return `${late} after the ${elementText(micro, other.append)} of ${name(by)}, which it had not seen`;
      }
      const [first, second] = op < by ? [op, by] : [by, op];
      const found = `read ${micro.keyName(micro.key[read]!)} as ${listText(micro, seen[read]!)}`;
      return `${name(first)} and ${name(second)} both ${found} and appended to it, but the later one must have seen what the other appended`;
    });
  }

  /** The evidence is complete when the last of the rows is. */
  private add(anomaly: Anomaly, rows: readonly number[], describe: AnomalyDescription): void {
    const { history, op } = this.micro;
    const at = rows.length === 0 ? {} : { at: Math.max(...rows.map((row) => history.completedAt[op[row]!]!)) };
    this.findings.add(anomaly, describe, at);
  }
}

/** The rows by which a transaction updated a key. */
export interface Update {
  /** The last read before the first append; `ABSENT` if there is none. */
  readonly read: number;
  readonly append: number;
}
