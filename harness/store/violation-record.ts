/** `violation.json`: what a bug report needs besides the history. Only a run with a violation has it, without secrets. */
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from './atomic-file.ts';
import { readRecord } from './layout.ts';
import { files } from './names.ts';
import type { ReadResult } from './run-record.ts';

const texts = z.record(z.string(), z.string());

const nodeStart = z.object({
  node: z.string(),
  /** Absent for the first start: `after its upgrade`. */
  occasion: z.string().exactOptional(),
  /** The program and its arguments. */
  words: z.array(z.string()),
  environment: texts,
  /** The configuration files, by path. */
  files: texts,
  /** Only for a container of a Compose project. */
  image: z.string().exactOptional(),
  mounts: z.array(z.string()).exactOptional(),
});

/** One HTTP request as it was sent, and what came back. */
const exchange = z.object({
  node: z.string(),
  method: z.string(),
  /** Scheme, host and port. */
  origin: z.string(),
  path: z.string(),
  headers: texts,
  body: z.string().exactOptional(),
  /** Each character of `body` is one byte. */
  isBinary: z.literal(true).exactOptional(),
  /** `body` is only the beginning. */
  isShortened: z.literal(true).exactOptional(),
  /** The client had its own certificate authority, or its own certificate. */
  tls: z.array(z.enum(['ca', 'certificate'])).exactOptional(),
  /** Absent if there was no response. */
  status: z.number().exactOptional(),
  location: z.string().exactOptional(),
  responseHeaders: texts.exactOptional(),
  /** The body of the response, or the client's error. */
  response: z.string(),
});

const operationExchanges = z.object({ operation: z.number(), exchanges: z.array(exchange) });

const powerLoss = z.object({
  atNs: z.number(),
  node: z.string(),
  /** The file operations that were lost, the largest first. Absent if the disk was not traced. */
  discarded: z.array(z.string()).exactOptional(),
  /** The number of further ones. */
  omitted: z.number(),
  /** One of them that the defaults of ext4 would have kept, with the reason. */
  weakerThanExt4: z.string().exactOptional(),
});

const keptData = z.object({
  limitBytes: z.number(),
  directories: z.array(z.object({ node: z.string(), bytes: z.number(), isKept: z.boolean() })),
  /** Why directories could not be kept, other than their size. */
  problem: z.string().exactOptional(),
});

const schema = z.object({
  version: z.literal(1),
  /** The operating system and processor of the harness. */
  platform: z.string(),
  /** The system is part of faultline. */
  isBuiltIn: z.boolean(),
  /** The versions that the system's definition fixes: `npm package pouchdb-server@4.2.0`. */
  versions: z.array(z.string()),
  /** Each is the first 16 digits of the SHA-256 of an installed binary. */
  binaries: z.array(z.object({ name: z.string(), sha256: z.string() })),
  starts: z.array(nodeStart),
  /** What `starts` does not show, as sentences. */
  startNotes: z.array(z.string()),
  setUp: z.array(exchange),
  /** Only the operations of the counterexample, by the index of their invocation. */
  operations: z.array(operationExchanges),
  /** The user's system file, by its name. */
  definitions: texts.exactOptional(),
  /** False if no client sent a request through the harness's HTTP client. */
  usesHttp: z.boolean(),
  /** The requests of operations up to this index were discarded, to limit the memory of a long run. */
  discardedUpTo: z.number().exactOptional(),
  powerLosses: z.array(powerLoss),
  data: keptData,
});

export type ViolationRecord = z.infer<typeof schema>;
export type NodeStart = z.infer<typeof nodeStart>;
export type StoredExchange = z.infer<typeof exchange>;
export type PowerLoss = z.infer<typeof powerLoss>;
export type KeptData = z.infer<typeof keptData>;

export const writeViolationRecord = (directory: string, record: ViolationRecord): Promise<void> =>
  writeFileAtomic(join(directory, files.violation), `${JSON.stringify(record, undefined, 2)}\n`);

export const readViolationRecord = (directory: string): Promise<ReadResult<ViolationRecord>> =>
  readRecord(join(directory, files.violation), 'violation', schema);

/** `requests.json`: the requests of the operations nearest to the violation, for the timeline. */
const requests = z.object({ version: z.literal(1), operations: z.array(operationExchanges), isPartial: z.boolean() });

export type StoredRequests = z.infer<typeof requests>;

export const writeRequests = (directory: string, record: StoredRequests): Promise<void> =>
  writeFileAtomic(join(directory, files.requests), `${JSON.stringify(record)}\n`);

export const readRequests = (directory: string): Promise<ReadResult<StoredRequests>> =>
  readRecord(join(directory, files.requests), 'requests', requests);
