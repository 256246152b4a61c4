import { createHash } from 'node:crypto';
import type { Json } from '../../contract/json.ts';

const minSharedLength = 16_384;
/** Bodies with a generated value never repeat, and must not accumulate. */
const maxBodies = 8;

/** Keeps one copy of a large body, however many retained responses have it. */
export class SharedBodies {
  /** By digest, least recently used first. */
  readonly #bodies = new Map<string, Json>();

  share(body: Json): Json {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    if (text.length < minSharedLength || !text.isWellFormed()) return body;
    const digest = createHash('sha256')
      .update(typeof body)
      .update(text)
      .digest('base64');
    const shared = this.#bodies.get(digest) ?? body;
    this.#bodies.delete(digest);
    this.#bodies.set(digest, shared);
    if (this.#bodies.size > maxBodies) this.#bodies.delete(this.#bodies.keys().next().value!);
    return shared;
  }
}
