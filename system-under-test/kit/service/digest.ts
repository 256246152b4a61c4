/**
 * A running hash over everything applied: index, command and response. Nodes that applied the same log with the same
 * responses have equal digests. 64 bits, using cyrb53's mixing over two lanes. It detects bugs and is not
 * cryptographic.
 */
export class Digest {
  #high = 0x9e3779b9 | 0;
  #low = 0x85ebca6b | 0;

  /** Adds a JSON value. It is traversed in place, because serializing it would cost several times as much. */
  note(value: unknown): void {
    if (typeof value === 'string') this.#noteText(value);
    else if (typeof value === 'number' && (value | 0) === value) this.#mix(tags.integer, value);
    else if (Array.isArray(value)) {
      this.#mix(tags.list, value.length);
      for (const item of value) this.note(item);
    } else if (typeof value === 'object' && value !== null) this.#noteFields(value as Record<string, unknown>);
    else if (typeof value === 'boolean') this.#mix(tags.boolean, Number(value));
    else {
      this.#mix(tags.other, 0);
      if (Number.isFinite(value)) this.#noteText(String(value));
    }
  }

  #noteFields(fields: Record<string, unknown>): void {
    this.#mix(tags.object, 0);
    for (const name in fields) {
      const field = fields[name];
      // Absent on a node that received the value as JSON.
      if (field === undefined) continue;
      this.#noteText(name);
      this.note(field);
    }
    this.#mix(tags.object, 1);
  }

  #noteText(text: string): void {
    let high = this.#high;
    let low = this.#low;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      high = Math.imul(high ^ code, 0x9e3779b1);
      low = Math.imul(low ^ code, 0x5f356495);
    }
    this.#high = high;
    this.#low = low;
    this.#mix(tags.text, text.length);
  }

  #mix(tag: number, bits: number): void {
    const high = Math.imul(Math.imul(this.#high ^ tag, 0x9e3779b1) ^ bits, 0x9e3779b1);
    const low = Math.imul(Math.imul(this.#low ^ tag, 0x5f356495) ^ bits, 0x5f356495);
    this.#high = Math.imul(high ^ (high >>> 16), 0x85ebca6b) ^ Math.imul(low ^ (low >>> 13), 0xc2b2ae35);
    this.#low = Math.imul(low ^ (low >>> 16), 0x85ebca6b) ^ Math.imul(high ^ (high >>> 13), 0xc2b2ae35);
  }

  /** 16 hexadecimal digits. */
  toString(): string {
    return hex(this.#high) + hex(this.#low);
  }

  static parse(text: string): Digest {
    if (!/^[0-9a-f]{16}$/.test(text)) throw new TypeError(`a digest must have 16 hexadecimal digits, not "${text}"`);
    const digest = new Digest();
    digest.#high = Number.parseInt(text.slice(0, 8), 16) | 0;
    digest.#low = Number.parseInt(text.slice(8), 16) | 0;
    return digest;
  }
}

const tags = { text: 1, integer: 2, list: 3, object: 4, boolean: 5, other: 6 } as const;

const hex = (bits: number): string => (bits >>> 0).toString(16).padStart(8, '0');
