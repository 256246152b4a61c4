import type { Json } from '../contract/json.ts';
import type { SavedSecrets } from '../contract/start-steps.ts';
import { SecretValues } from './secret-values.ts';

/** The secrets of one run: those of its definition, and those that its steps save. */
export class RunSecrets implements SavedSecrets {
  /** What expressions see as `secrets`. The object stays the same, so its readers see what is saved later. */
  readonly values: Record<string, Json>;
  readonly saved: Record<string, Json> = {};
  readonly #hidden: SecretValues;

  constructor(given: Readonly<Record<string, string>>) {
    this.values = { ...given };
    this.#hidden = new SecretValues(Object.values(given));
  }

  readonly save = (secrets: Readonly<Record<string, Json>>): void => {
    Object.assign(this.values, secrets);
    Object.assign(this.saved, secrets);
    for (const text of textsIn(secrets)) this.#hidden.add(text);
  };

  readonly redact = (text: string): string => this.#hidden.redact(text);
}

function textsIn(value: Json): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
