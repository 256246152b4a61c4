import { fieldsIn, type Json } from '../../contract/json.ts';
import { positionOf } from '../../contract/watch.ts';
import type { Codec } from './codec.ts';

const decodeWrite: Codec['decode'] = (value, { f }) => {
  const result = value === true || (value === false && f === 'delete') ? value : positionOf(value);
  return result === undefined ? undefined : { result };
};

/** The operations of a change feed, by `operationName`. */
export const feedCodecs: Readonly<Record<string, Codec>> = {
  'feed-put': { encode: ({ key, value = null }) => ['feed-put', { key: String(key), value }], decode: decodeWrite },
  'feed-delete': { encode: ({ key }) => ['feed-delete', { key: String(key) }], decode: decodeWrite },
  'feed-batch': {
    encode: ({ value: pairs }) => [
      'feed-batch',
      { changes: (pairs as readonly (readonly [string, Json])[]).map(([key, value]) => ({ key, value })) },
    ],
    decode: decodeWrite,
  },
  'feed-compact': { encode: ({ value = null }) => ['feed-compact', { position: value }], decode: () => ({}) },
  'feed-watch': {
    encode({ key, value }) {
      const { after = null, progress = false } = fieldsIn(value);
      return ['feed-watch', { prefix: String(key), after, progress }];
    },
    // The messages of a stream go to `context.emit`.
    decode: () => ({}),
  },
};
