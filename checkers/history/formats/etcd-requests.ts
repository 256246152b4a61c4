import { isNoError } from '../placeholders.ts';
import type { Time } from './interval-events.ts';

/** Requests and responses as etcd's robustness tests write them (`tests/robustness/model/types.go`). */
export interface Request {
  readonly Type?: string;
  readonly Range?: Range | null;
  readonly Txn?: {
    readonly Conditions?: readonly unknown[] | null;
    readonly OperationsOnSuccess?: readonly Step[] | null;
    readonly OperationsOnFailure?: readonly Step[] | null;
  } | null;
  readonly LeaseRevoke?: { readonly LeaseID?: LeaseId } | null;
}

/** A 64-bit integer, which is text if a double cannot hold it. */
export type LeaseId = number | string;

export interface Range {
  readonly Start?: string;
  readonly End?: string;
  readonly Limit?: number;
  readonly KeysOnly?: boolean;
  readonly Revision?: number;
}

export interface Step {
  readonly Type?: string;
  readonly Range?: Range;
  readonly Put?: { readonly Key?: string; readonly Value?: ValueOrHash; readonly LeaseID?: LeaseId };
  readonly Delete?: { readonly Key?: string };
}

interface ValueOrHash {
  readonly Value?: string;
  readonly Hash?: number;
}

export interface Response {
  readonly Error?: string;
  readonly ClientError?: string;
  readonly Persisted?: boolean;
  readonly Revision?: number;
  readonly Range?: Result | null;
  readonly Txn?: { readonly Failure?: boolean; readonly Results?: readonly Result[] | null } | null;
}

export interface Result {
  readonly KVs?:
    | readonly { readonly Key?: string; readonly Value?: ValueOrHash; readonly ModRevision?: number }[]
    | null;
  readonly Count?: number;
  readonly Deleted?: number;
}

/** One request with its response. */
export interface Exchange {
  readonly client: number | string;
  readonly from: Time;
  readonly to: Time | undefined;
  readonly line: number;
  readonly request: Request;
  /** `undefined` if the client received no response, or an error. */
  readonly response: Response | undefined;
}

/** The field that holds the arguments of each type of request. */
const argumentFields = new Map([
  ['range', 'Range'],
  ['txn', 'Txn'],
  ['leaseGrant', 'LeaseGrant'],
  ['leaseRevoke', 'LeaseRevoke'],
  ['defragment', 'Defragment'],
  ['compact', 'Compact'],
]);

export function isEtcdRequest(input: unknown): input is Request {
  if (typeof input !== 'object' || input === null || !('Type' in input)) return false;
  const field = argumentFields.get(String(input.Type));
  const argument = field === undefined ? undefined : (input as Record<string, unknown>)[field];
  if (argument === undefined) return field !== undefined && Object.keys(input).length === 1;
  return typeof argument === 'object' && !Array.isArray(argument);
}

export const isSuccessResponse = ({ Error: error = '', ClientError = '', Persisted }: Response): boolean =>
  isNoError(error) && isNoError(ClientError) && Persisted !== true;

/** The steps that were executed, with their results; without a response, all that may have been. */
export function stepsOf({ request, response }: Exchange): readonly { step: Step; result: Result | undefined }[] {
  if (request.Type === 'range')
    return [{ step: { Type: 'range-operation', Range: request.Range ?? {} }, result: response?.Range ?? undefined }];
  if (request.Type !== 'txn') return [];
  const onSuccess = request.Txn?.OperationsOnSuccess ?? [];
  const onFailure = request.Txn?.OperationsOnFailure ?? [];
  if (response === undefined) return [...onSuccess, ...onFailure].map((step) => ({ step, result: undefined }));
  const steps = response.Txn?.Failure === true ? onFailure : onSuccess;
  return steps.map((step, at) => ({ step, result: response.Txn?.Results?.[at] ?? {} }));
}

/** Whether a response lacks the result of a range or a delete, which would otherwise count as finding no key. */
export const lacksResults = (exchange: Exchange): boolean =>
  exchange.response !== undefined &&
  exchange.request.Type === 'txn' &&
  stepsOf(exchange).some(({ step }, at) => step.Type !== 'put-operation' && !exchange.response?.Txn?.Results?.[at]);

/** The first option that is set and not among the known ones. Ignoring it could misread the response. */
export const unknownOption = (options: object | undefined, known: readonly string[]): string | undefined =>
  Object.entries(options ?? {}).find(([name, value]) => value && !known.includes(name))?.[0];

/** etcd records values of 20 bytes and more by their hash (FNV-1a), except those that a transaction writes. */
export function textOf({ Value, Hash }: ValueOrHash = {}): string {
  if (Hash) return `hash ${Hash}`;
  const bytes = new TextEncoder().encode(Value);
  if (bytes.length < 20) return Value ?? '';
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return `hash ${hash >>> 0}`;
}
