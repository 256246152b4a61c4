/** Describes the operations of the workload `requests` as HTTP. */

import type { History, Operation } from '../../checkers/history/history.ts';
import { isEvaluation } from '../../checkers/history/named-events.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { type Exchange, type Request, requestOf } from '../../checkers/properties/applications/invariants/requests.ts';
import { shortened } from './describe-value.ts';

const maxExchanges = 4;

/** The number of operations that decide whether a history consists of requests. */
const sampleSize = 50;

/** A run of `requests` need not have invariants, so the form of its first operations counts too. */
export function hasRequests(history: History): boolean {
  if (history.named.some(isEvaluation)) return true;
  const sample = Array.from({ length: Math.min(sampleSize, history.length) }, (_, op) => history.operation(op));
  const succeeded = sample.filter(({ outcome }) => outcome === 'ok');
  return succeeded.length > 0 && succeeded.every((one) => requestOf(one).exchanges[0]?.status !== undefined);
}

/** `POST /shows/1/seats/7 → 201`. A function that recorded no request is called by its name. */
export function requestLabel(operation: Operation): string {
  const { f, outcome } = operation;
  const { exchanges, error } = requestOf(operation);
  const ending = outcome === 'ok' ? 'ok' : shortened(error ?? (outcome === 'failed' ? 'failed' : 'no response'), 60);
  const lines = exchanges
    .slice(0, maxExchanges)
    .map((exchange) => `${lineOf(exchange)} → ${exchange.status ?? ending}`);
  const more = exchanges.length > maxExchanges ? ` and ${exchanges.length - maxExchanges} more` : '';
  return lines.length === 0 ? `${f} → ${ending}` : `${lines.join(', ')}${more}`;
}

const lineOf = ({ method, path }: Exchange): string => `${method} ${shortened(path, 120)}`;

/** The headers, bodies and responses, one per line. */
export const describeContents = ({ exchanges }: Request): string[] =>
  exchanges.slice(0, maxExchanges).flatMap((exchange) => {
    const { headers, body, response } = exchange;
    const of = exchanges.length > 1 ? ` of ${lineOf(exchange)}` : '';
    return Object.entries({ headers, body, response }).flatMap(([name, content]) =>
      isEmpty(content) ? [] : [`${name}${of}: ${valueText(content, 200)}`],
    );
  });

const isEmpty = (value: Value | undefined): value is undefined =>
  value === undefined || value === null || value === '' || JSON.stringify(value) === '{}';

/** Text as it is, and anything else as JSON. */
export const valueText = (value: Value, maxLength: number): string =>
  shortened(typeof value === 'string' ? value : JSON.stringify(value), maxLength);
