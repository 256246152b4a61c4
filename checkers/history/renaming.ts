import type { LooseEvent } from './event.ts';
import type { EventScan } from './formats/event-scan.ts';
import { isNamedEvent } from './named-events.ts';
import type { PairingOptions } from './pairing-options.ts';
import type { Problem } from './problem.ts';

/**
 * Applies `rename` and `ignore` to events before they are paired, so that an ignored operation need not be well-formed.
 * Both refer to the names in the file: renames do not chain, and two names can be swapped.
 */
export class Renaming {
  /** Whether any event was dropped. */
  hasDropped = false;
  /** Maps old names to new ones; `null` drops the event. */
  private readonly rules: ReadonlyMap<string, string | null>;
  private readonly unused: Set<string>;
  /** Caches `affects` by the id of the name. This is safe because a file has only one scanner. */
  private readonly scannedNames = new Map<number, boolean>();

  constructor({ rename = {}, ignore = [] }: Pick<PairingOptions, 'rename' | 'ignore'>) {
    this.rules = new Map<string, string | null>([
      ...Object.entries(rename),
      ...ignore.map((name) => [name, null] as const),
    ]);
    this.unused = new Set(this.rules.keys());
  }

  /** The event under its new name, or `undefined` if it is ignored. Faults are left alone. */
  apply(event: LooseEvent): LooseEvent | undefined {
    if (this.rules.size === 0 || isNamedEvent(event)) return event;
    const f = this.rules.get(event.f);
    if (f === undefined) return event;
    this.unused.delete(event.f);
    if (f !== null) return { ...event, f };
    this.hasDropped = true;
    return undefined;
  }

  /** Whether a scanned event must go through `apply`. */
  affects(scan: EventScan): boolean {
    if (this.rules.size === 0) return false;
    const isAffected = this.scannedNames.get(scan.f) ?? this.rules.has(scan.strings.text(scan.f));
    this.scannedNames.set(scan.f, isAffected);
    return isAffected;
  }

  /** One for each name that did not occur, which is probably a typo. */
  warnings(): Problem[] {
    return Array.from(this.unused, (name) => ({
      line: 1,
      what: `no operation is named ${JSON.stringify(name)}, so none was ${this.rules.get(name) === null ? 'ignored' : 'renamed'}`,
      right: 'use the name as the file spells it',
    }));
  }
}
