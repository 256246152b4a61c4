import { ABSENT, FAILED } from '../../history/history.ts';
import type { AnomalyCollector, TransactionLabeler } from '../findings.ts';
import type { Anomaly } from '../isolation.ts';
import type { MicroOperations } from '../micro-operations.ts';
import { describeRead, describeWrite } from './describe.ts';

interface ReadAnomaly {
  readonly anomaly: Anomaly;
  readonly describe: (name: TransactionLabeler) => string;
}

/**
 * Checks that a read returned a value that was written earlier, by a transaction that did not fail and did not
 * overwrite it. `read` and `write` are rows; `write` is `ABSENT` if no transaction wrote the value. `first` is the
 * first transaction that wrote the key.
 */
export function checkRead(
  micro: MicroOperations,
  findings: AnomalyCollector,
  read: number,
  write: number,
  first: number,
): void {
  const found = write === ABSENT ? unwritten(micro, read, first) : written(micro, read, write);
  if (found === undefined) return;
  findings.add(found.anomaly, found.describe, { at: micro.history.completedAt[micro.op[read]!]! });
}

function unwritten(micro: MicroOperations, read: number, first: number): ReadAnomaly {
  const op = micro.op[read]!;
  const isEarly = first === ABSENT || micro.history.precedes(op, first);
  const hint =
    ' before any transaction wrote it; if registers held it from the start, use faultline check FILE --model NAME --initial VALUE';
  return {
    anomaly: 'garbage-read',
    describe: (name) => `${name(op)} ${describeRead(micro, read)}${isEarly ? hint : ', but no transaction wrote that'}`,
  };
}

function written(micro: MicroOperations, read: number, write: number): ReadAnomaly | undefined {
  const { history } = micro;
  const op = micro.op[read]!;
  const writer = micro.op[write]!;
  if (writer === op) {
    return {
      anomaly: 'future-read',
      describe: (name) => `${name(op)} ${describeRead(micro, read)}, and only then ${describeWrite(micro, write)}`,
    };
  }
  if (history.outcome[writer] !== FAILED) {
    if (!micro.isUpdated(write)) return undefined;
    return {
      anomaly: 'G1b',
      describe: (name) =>
        `${name(writer)} ${describeWrite(micro, write)} and then overwrote it, but ${name(op)} read it`,
    };
  }
  if (!history.precedes(op, writer)) {
    return {
      anomaly: 'G1a',
      describe: (name) => `${name(writer)} ${describeWrite(micro, write)} and failed, but ${name(op)} read it`,
    };
  }
  return {
    anomaly: 'garbage-read',
    describe: (name) =>
      `${name(op)} ${describeRead(micro, read)} before any transaction wrote it: ${name(writer)} wrote it only later, and failed. ` +
      'Perhaps the database was not empty at the start',
  };
}
