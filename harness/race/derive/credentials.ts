/** Replaces the credentials that no response issued, such as passwords and API keys, by references to secrets. */
import type { RaceClient } from '../../../system-under-test/contract/race.ts';

const credentialName =
  /passw|passphrase|pwd|(^|[^a-z])(pass\d?|pin|otp|auth|cvv|cvc)([^a-z]|$)|secret|token(?!_?type|s)|authorization|credential|signature|cookie|jwt|session[-_]?(id|key)|(api|access|master|private|admin|client|app)[-_]?key|^x-.*-key$/i;

export const isCredentialName = (name: string): boolean => credentialName.test(name) && !/idempoten/i.test(name);

/** A name and its value in GraphQL, JSON, a URL, XML or a multipart form. */
export const namedValue =
  /(?<!form-data; )\b([\w-]{1,60})(?:(?:"?\s{0,9}[:=]\s{0,9}")((?:[^"\\]|\\.)+)|\]?"\r\n\r\n([^\r]+)|=([^&\s";]+)|>([^<>]+)(?=<\/)|"?: ?(\d+)\b)/dg;

const minReusedLength = 8;

export class Credentials {
  readonly #client: Pick<RaceClient, 'secrets' | 'addSecret'>;
  /** By value. */
  readonly #names: Map<string, string>;
  readonly #counts = new Map<string, number>();

  constructor(client: Pick<RaceClient, 'secrets' | 'addSecret'>) {
    this.#client = client;
    this.#names = new Map(Object.entries(client.secrets).map(([name, value]) => [value, name]));
  }

  /** Undefined unless the field holds credentials, or the value is already known as one. */
  expressionFor(value: string, field = ''): string | undefined {
    const isCredential = isCredentialName(field) && !/^(|[01]|true|false)$/.test(value);
    if (isCredential && !this.#names.has(value)) this.#add(value, field);
    const name = isCredential || value.length >= minReusedLength ? this.#names.get(value) : undefined;
    return name && `secrets.${name}`;
  }

  #add(value: string, field: string): void {
    const base = `RACE_${field
      .toUpperCase()
      .match(/[A-Z\d]+/g)!
      .join('_')}`;
    let name = base;
    while (Object.hasOwn(this.#client.secrets, name)) {
      this.#counts.set(base, (this.#counts.get(base) ?? 1) + 1);
      name = `${base}_${this.#counts.get(base)}`;
    }
    this.#names.set(value, name);
    this.#client.addSecret(name, value);
  }
}
