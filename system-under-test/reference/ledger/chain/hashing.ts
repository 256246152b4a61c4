import { createHash, createHmac } from 'node:crypto';
import type { NodeId } from '../../../contract/world.ts';
import type { Header, Transaction, Vote } from './block.ts';

const sha256 = (...texts: readonly string[]): string => {
  const hash = createHash('sha256');
  for (const text of texts) hash.update(text);
  return hash.digest('hex');
};

/** Length-prefixed fields in a fixed order, so no two lists of fields have the same encoding. */
export const encode = (fields: readonly (string | number | null)[]): string =>
  fields.map((field) => (field === null ? '-' : `${String(field).length}:${field}`)).join('');

/** Leaves and inner nodes have different prefixes, so neither can pass for the other (RFC 6962, 2.1). */
export const leafOf = ({ id, from, to, amount }: Transaction): string => sha256('leaf', encode([id, from, to, amount]));
const innerNode = (left: string, right: string): string => sha256('node', left, right);

/** `single` handles an unpaired hash; the correct rule promotes it to the next level unchanged. */
export function merkleRoot(
  leaves: readonly string[],
  single: (hash: string) => string | readonly [string, string],
): string {
  let level = leaves;
  while (level.length > 1) {
    const above: string[] = [];
    for (let at = 0; at < level.length; at += 2) {
      const left = level[at]!;
      const right = level[at + 1];
      const pair = right === undefined ? single(left) : ([left, right] as const);
      above.push(typeof pair === 'string' ? pair : innerNode(pair[0], pair[1]));
    }
    level = above;
  }
  return level[0] ?? sha256('empty');
}

export const hashOfFields = (fields: readonly (string | number)[]): string => sha256('block', encode(fields));

export const fieldsOf = ({ height, previous, root, proposer, timestampMs }: Header): readonly (string | number)[] => [
  height,
  previous,
  root,
  proposer,
  timestampMs,
];

/** Each node has its own key, which is not stored on disk, so an attacker who rewrites the disk cannot forge votes. */
export const voteOf = (cluster: string, node: NodeId, height: number, hash: string): Vote => ({
  node,
  height,
  hash,
  mac: createHmac('sha256', `${cluster}/${node}`).update(`${height} ${hash}`).digest('hex'),
});
