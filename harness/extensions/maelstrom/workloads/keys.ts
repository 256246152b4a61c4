import type { MaelstromSettings } from '../settings.ts';

/** Keys are numbers, so the second load of a run gets its own range. All keys fit into 32 bits. */
export const firstKeyOf = (series: string | undefined): number => (series ? 1_000_000_000 : 0);

/** The size of a final read. A node may need a round trip for each key, and must still reply in time. */
export const keysPerRequest = ({ latencyMs }: MaelstromSettings): number => Math.ceil(32 / (1 + latencyMs / 10));

export const batchesOf = <Key>(keys: readonly Key[], size: number): Key[][] =>
  Array.from({ length: Math.ceil(keys.length / size) }, (_, at) => keys.slice(at * size, (at + 1) * size));
