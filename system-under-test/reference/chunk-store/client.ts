import { equalJson, isList, type Json } from '../../contract/json.ts';
import { didNotHappen, type NodeContext, OperationError, type Perform, wasNotSent } from '../../contract/operation.ts';
import { callApi } from '../../kit/client/api-client.ts';
import { type ChunkId, checksumOf, type PlacedChunk } from './chunks/chunk.ts';
import { hostOf } from './chunks/volumes.ts';
import type { BeginResponse, FindResponse } from './requests.ts';

/**
 * The client splits values into chunks, stores them on several nodes, and commits them in the metadata. Only the commit
 * is visible to other clients, so a write that fails before it has no effect.
 */
export const operations = {
  async read({ key }, context) {
    return { value: (await readFile(context, nameOf(key))).value };
  },
  async write({ key, value }, context) {
    await writeFile(context, nameOf(key), value!, null);
    return {};
  },
  async cas({ key, value }, context) {
    const file = nameOf(key);
    const [from, to] = value as readonly [Json, Json];
    for (;;) {
      const current = await readFile(context, file);
      if (!equalJson(current.value, from)) return { result: false };
      // On a conflict, retry: the concurrent writer may have written the same value again.
      if (await writeFile(context, file, to, current.version)) return { result: true };
    }
  },
} satisfies Record<string, Perform>;

export const nameOf = (key: Json | undefined): string => (typeof key === 'string' ? key : JSON.stringify(key));

interface Content {
  readonly version: number;
  readonly value: Json;
}

/** The value that a read returns if no node has the chunks of a committed file, that is, after data loss. */
export const lostValue: Json = { lost: true };

async function readFile(context: NodeContext, file: string): Promise<Content> {
  let lost: number | undefined;
  for (;;) {
    const found = (await requestFromAny(context, 'find', { file }, true)) as FindResponse | null;
    if (found === null) return { version: 0, value: null };
    const { version } = found;
    const text = await fetchText(context, file, found);
    if (text !== undefined) return { version, value: contentOf(text) };
    // The chunks of a version that has since been replaced may be gone. The chunks of the current version must exist.
    if (lost === version) return { version, value: lostValue };
    lost = version;
  }
}

/** Returns undefined if some chunk is on no node. Tries the nodes that should have the chunks first. */
async function fetchText(context: NodeContext, file: string, { version, parts, data: inlineData }: FindResponse) {
  const data = [...inlineData];
  if (!data.includes(null)) return data.join('');
  const chunks = parts.map((_, part) => ({ file, part, version }));
  const take = (response: Json): boolean => {
    if (!isList(response) || response.length !== parts.length)
      throw new OperationError(`expected a list of ${parts.length} chunks in the response`, { brokenContract: true });
    for (const [part, given] of response.entries()) data[part] ??= given as string | null;
    return !data.includes(null);
  };
  const hosts = new Set(parts.flat().map(hostOf));
  const others = context.nodes.filter((node) => !hosts.has(node));
  for (const nodes of [[...hosts], others]) {
    const requests = nodes.map((node) =>
      callApi(context, 'fetch', { chunks: asJson(chunks) }, { to: node, harmless: true }),
    );
    if (await untilEnough(requests, take)) return data.join('');
  }
  return undefined;
}

/** Corrupt text may not be valid JSON; it is then returned as is. */
function contentOf(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** Returns true if the write took effect. With `replaces`, it does so only if the file still has that version. */
async function writeFile(context: NodeContext, file: string, value: Json, replaces: number | null): Promise<boolean> {
  const text = JSON.stringify(value);
  const reservation = (await requestFromAny(context, 'begin', { length: text.length }, true)) as BeginResponse;
  const { version, parts } = reservation;
  const store = { chunks: asJson(chunksOf(text, file, reservation)), copies: reservation.copies };
  await requestFromAny(context, 'store', store, true, reservation.node);
  const commit = { file, version, parts, ...(replaces !== null && { replaces }) };
  return (await requestFromAny(context, 'commit', commit, false, reservation.node)) === true;
}

function chunksOf(text: string, file: string, { version, chunkSize, parts }: BeginResponse): readonly PlacedChunk[] {
  return parts.flatMap((volumes, part) => {
    const data = text.slice(part * chunkSize, (part + 1) * chunkSize);
    return volumes.map((volume) => ({ file, part, version, volume, data, checksum: checksumOf(data) }));
  });
}

const asJson = (chunks: readonly ChunkId[]): Json => chunks as unknown as Json;

/**
 * Resolves to true as soon as the responses suffice, without waiting for silent nodes, and to false if all nodes
 * responded and they do not. Rejects, as a definite failure, if too few nodes responded to decide.
 */
function untilEnough<T>(requests: readonly Promise<T>[], take: (response: T) => boolean): Promise<boolean> {
  return new Promise((resolve, reject) => {
    let failure: OperationError | undefined;
    const responses = requests.map((one) =>
      one
        .then((response) => {
          if (take(response)) resolve(true);
        })
        .catch((error: OperationError) => {
          failure ??= error;
        }),
    );
    void Promise.all(responses).then(() =>
      failure === undefined ? resolve(false) : reject(asDefiniteFailure(failure)),
    );
  });
}

const asDefiniteFailure = (error: OperationError): OperationError =>
  error.brokenContract ? error : didNotHappen(error.message);

/** Tries each node in turn until one accepts the request. A node refuses requests while it knows of no leader. */
export async function requestFromAny(
  context: NodeContext,
  name: string,
  args: { readonly [name: string]: Json },
  harmless: boolean,
  first = context.node,
): Promise<Json> {
  let refusal = '';
  for (const node of new Set([first, ...context.nodes])) {
    try {
      return await callApi(context, name, args, { to: node, harmless });
    } catch (error) {
      const { didNotHappen: isDefinite, brokenContract, message } = error as OperationError;
      if (brokenContract || !(isDefinite || wasNotSent(error) || harmless)) throw error;
      refusal ||= message;
    }
  }
  throw didNotHappen(refusal);
}
