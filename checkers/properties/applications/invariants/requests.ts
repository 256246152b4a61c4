/** Reads the HTTP requests of the workload `requests` from a history. */
import type { Operation } from '../../../history/history.ts';
import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';

/** One HTTP request, with its response if there was one. */
export interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly headers?: Value | undefined;
  readonly body?: Value | undefined;
  readonly status?: number | undefined;
  readonly response?: Value | undefined;
}

/** An operation of the load. A function may send several HTTP requests, of which a failure records only the last. */
export interface Request {
  readonly exchanges: readonly Exchange[];
  /** The name of the cookie jar. */
  readonly client: string | undefined;
  /** 0 for the first attempt. */
  readonly retry: number;
  /** The error, if it is not a response: `timeout`. */
  readonly error: string | undefined;
}

export type Fields = Readonly<Record<string, Value | undefined>>;

export const fieldsIn = (value: Value | undefined): Fields =>
  typeof value === 'object' && value !== null && !isList(value) ? (value as Fields) : {};

/** `POST /seats/7: HTTP 409 {"error":"taken"}`; the request and the status are optional. */
const errorForm = /^(?:(?<method>[A-Z]+) (?<path>\S+): )?(?:HTTP (?<status>\d{3})\b:? ?)?(?<rest>.*)$/s;

export function requestOf({ input, result, error }: Operation): Request {
  const sent = fieldsIn(input);
  const { exchanges, status, body } = fieldsIn(result);
  const failure = error === undefined ? {} : errorForm.exec(textOf(error))!.groups!;
  const received =
    failure.status === undefined
      ? { status, response: body }
      : { status: Number(failure.status), response: parsed(failure.rest!) };
  const only = {
    method: failure.method,
    path: failure.path,
    ...sent,
    body: sent.body ?? sent.text ?? sent.form,
    ...received,
  };
  const all = (isList(exchanges) ? exchanges.map(fieldsIn) : [only]).flatMap(exchangeOf);
  const hasResponse = failure.status !== undefined && all.length > 0;
  return {
    exchanges: all,
    client: typeof sent.client === 'string' ? sent.client : undefined,
    retry: typeof sent.retry === 'number' ? sent.retry : 0,
    error: error === undefined || hasResponse ? undefined : all.length > 0 ? failure.rest : textOf(error),
  };
}

const exchangeOf = ({ method, path, headers, body, status, response }: Fields): Exchange[] =>
  typeof method === 'string' && typeof path === 'string'
    ? [{ method, path, headers, body, status: typeof status === 'number' ? status : undefined, response }]
    : [];

const textOf = (value: Value): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** Text that is not JSON, or was shortened, stays text. */
function parsed(text: string): Value | undefined {
  if (text === '') return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
