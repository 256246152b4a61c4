import type { Json } from '../contract/json.ts';
import type { SavedSecrets } from '../contract/start-steps.ts';
import { minEmbeddedLength, SecretValues, stringsIn } from './secret-values.ts';
import { warnOnce } from './warn-once.ts';

/** Each secret slows down the redaction of every error. */
const maxDerived = 100;
const owners = new WeakMap<object, RunSecrets>();

/** Hides a value that an expression has computed from `secrets`, which are the `values` of a run. */
export const hideDerived = (secrets: object, value: Json): void => owners.get(secrets)?.hideDerived(value);

/** The secrets of one run: those of its definition, and those that its steps save. */
export class RunSecrets implements SavedSecrets {
  /** What expressions see as `secrets`. The object stays the same, so its readers see what is saved later. */
  readonly values: Record<string, Json>;
  readonly saved: Record<string, Json> = {};
  readonly #hidden = new SecretValues();
  #derived = 0;

  constructor(given: Readonly<Record<string, string>>) {
    this.values = { ...given };
    owners.set(this.values, this);
    for (const text of Object.values(given)) this.#hidden.add(text);
  }

  hideDerived(value: Json): void {
    // The other fields of an object need not be secret.
    for (const text of [value].flat().filter((one) => typeof one === 'string')) {
      // A text that contains a known secret is redacted already.
      if (text.length < minEmbeddedLength || this.#hidden.spansIn(text).length > 0) continue;
      if (this.#derived++ < maxDerived) this.#hidden.add(text);
      else warnOnce(`expressions derived over ${maxDerived} values from secrets, and the later ones are not hidden`);
    }
  }

  readonly save = (secrets: Readonly<Record<string, Json>>): void => {
    Object.assign(this.values, secrets);
    Object.assign(this.saved, secrets);
    for (const text of stringsIn(secrets)) this.#hidden.add(text);
  };

  readonly redact = (text: string): string => this.#hidden.redact(text);
}
