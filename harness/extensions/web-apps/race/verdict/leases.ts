/** Finds locks in Redis that could expire while their holder waits for an outside API. */
import type { Statement } from '../../databases/statements/exchange.ts';
import { keysOf } from '../queues/format.ts';
import type { Step } from '../traffic/step.ts';

export interface Lease {
  readonly key: string;
  readonly ms: number;
  /** As in `POST /charges`. */
  readonly call: string;
}

/** `steps` are those of one lane. A key that is never released is a marker, and not a lock. */
export function leasesIn(steps: readonly Step[]): Lease[] {
  const statements = steps.flatMap(({ exchange, shape }) =>
    exchange.statements.map((statement) => ({ ...statement, shape, protocol: exchange.connection.protocol })),
  );
  return statements.flatMap((statement, at) => {
    const [key] = statement.protocol === 'redis' ? keysOf(statement) : [];
    if (key === undefined) return [];
    const later = statements.slice(at + 1);
    const onKey = later.filter((one) => one.protocol === 'redis' && keysOf(one)[0] === key);
    const release = onKey.find((one) => /^(DEL|UNLINK|EVAL)/.test(one.text) && !expiryMs(one));
    const call = release && later.slice(0, later.indexOf(release)).find(({ protocol }) => protocol === 'http');
    const ms = expiryMs(statement, onKey[0]);
    return call && ms ? [{ key: key.replaceAll(/[\w-]*\d[\w-]*/g, '*'), ms, call: call.shape }] : [];
  });
}

/** Of a command that acquires a lock. */
function expiryMs({ text, parameters }: Statement, next?: Statement): number | undefined {
  const words = parameters.map((value) => String(value).toUpperCase());
  if (text === 'SETNX' && /^P?EXPIRE$/.test(next?.text ?? ''))
    return Number(next!.parameters[1]) * (next!.text === 'EXPIRE' ? 1000 : 1);
  // The script of Redlock takes a token, and then milliseconds.
  if (text.startsWith('EVAL'))
    return words[2]?.includes('LOCK') && words.length === Number(words[1]) + 4 ? Number(words.at(-1)) : undefined;
  const at = words.findLastIndex((word) => word === 'EX' || word === 'PX');
  if (text !== 'SET' || at < 2 || !words.includes('NX', 2)) return undefined;
  return Number(words[at + 1]) * (words[at] === 'EX' ? 1000 : 1);
}
