import type { LooseEvent } from '../history/event.ts';
import { isNamedEvent } from '../history/named-events.ts';

/**
 * Detects whether the events read so far are a prefix of the final history, so that a violation among them is final.
 * Readers sort a complete file by index or time, so an earlier event may still be missing from an incomplete one.
 */
export class PrefixDetector {
  private events = 0;
  private indexed = 0;
  private highest = -1;
  private timed = false;
  private calls = 0;
  private overlapping = false;

  note({ index, time, type, process }: LooseEvent): void {
    this.events++;
    if (index !== undefined) {
      this.indexed++;
      this.highest = Math.max(this.highest, index);
    }
    if (isNamedEvent({ process, type })) return;
    this.timed ||= time !== undefined;
    this.calls += type === 'invoke' ? 1 : -1;
    this.overlapping ||= this.calls > 1;
  }

  /**
   * With indexes: true if none is missing up to the highest. With times only: true if two operations overlap in the
   * file, which shows that events are written as they happen and not when their operation completes.
   */
  get isPrefix(): boolean {
    if (this.indexed > 0) return this.highest < this.events;
    return !this.timed || this.overlapping;
  }
}
