import type { Blocks } from './blocks.ts';
import type { Conflict } from './conflict.ts';
import type { Segments } from './segments.ts';

export interface Illegal {
  readonly kind: 'illegal';
  readonly conflict: Conflict;
  readonly segments: Segments;
  /** Missing if the values alone contradict each other. */
  readonly blocks: Blocks | undefined;
}
