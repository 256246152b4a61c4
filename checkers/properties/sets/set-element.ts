import { ABSENT, NEVER } from '../../history/history.ts';

/** The history of one element of a set. `…At` fields are event positions; `…By` fields are operation rows. */
export interface SetElement {
  /** Its number in the set's table of values. */
  readonly id: number;
  /** When the first add that may take effect was invoked. */
  startedAt: number;
  /** When the first add was acknowledged. */
  acknowledgedAt: number;
  acknowledgedBy: number;
  /** The position after which every read must contain the element, and the add or read that ended there. */
  knownAt: number;
  knownBy: number;
  /** When the first read that saw it completed, and that read. */
  seenAt: number;
  seenBy: number;
  /** An add of the element, regardless of its outcome. */
  addedBy: number;
  /** The number of reads that started after `knownAt` and contain the element. */
  presentAfter: number;
  /** How many of those are final reads. */
  presentFinally: number;
  /** Among the set's successful reads: the index of the last with the element, and of the last before it without. */
  lastPresent: number;
  lastGap: number;
  /** The last read in which the element was encountered, for detecting duplicates. */
  stamp: number;
  isLost: boolean;
}

export const unseenElement = (id: number): SetElement => ({
  id,
  startedAt: NEVER,
  acknowledgedAt: NEVER,
  acknowledgedBy: ABSENT,
  knownAt: NEVER,
  knownBy: ABSENT,
  seenAt: NEVER,
  seenBy: ABSENT,
  addedBy: ABSENT,
  presentAfter: 0,
  presentFinally: 0,
  lastPresent: ABSENT,
  lastGap: ABSENT,
  stamp: ABSENT,
  isLost: false,
});
