/** Replaces the credentials that no response issued, such as passwords and API keys, by references to secrets. */

import {
  isTrivial,
  minEmbeddedLength,
  SecretValues,
} from '../../../../../../system-under-test/define/secret-values.ts';
import { isCredential, isSecretName } from '../../../../../../system-under-test/define/setup/secret-names.ts';
import type { RaceClient } from '../../../system/race.ts';
import { variablePrefix } from '../../recorded-secrets.ts';

const prefix = 'RACE_';

/** A name and its value in GraphQL, JSON, a URL, XML or a multipart form. */
export const namedValue =
  /(?<!form-data; )\b([\w-]{1,60})(?:(?:"?\s{0,9}[:=]\s{0,9}")((?:[^"\\]|\\.)+)|\]?"\r\n\r\n([^\r]+)|=([^&\s";]+)|>([^<>]+)(?=<\/)|"?: ?(\d+)\b)/dg;

const minReusedLength = 8;

export class Credentials {
  /** The secrets of the system's file, and the variables of the tests. */
  readonly declared: SecretValues;
  readonly #client: Pick<RaceClient, 'secrets' | 'addSecret'>;
  /** By value. */
  readonly #names: Map<string, string>;
  readonly #counts = new Map<string, number>();

  constructor(client: Pick<RaceClient, 'secrets' | 'addSecret'>) {
    const isDeclared = ([name, value]: [string, string]): boolean =>
      name.startsWith(variablePrefix) ? value.length >= minEmbeddedLength : !name.startsWith(prefix);
    this.declared = new SecretValues(
      Object.entries(client.secrets)
        .filter(isDeclared)
        .map(([, value]) => value),
    );
    this.#client = client;
    this.#names = new Map(Object.entries(client.secrets).map(([name, value]) => [value, name]));
  }

  /** Undefined unless the value is a credential: by the `secretPath` of its field, or because it is known as one. */
  expressionFor(value: string, field = '', secretPath?: string): string | undefined {
    const isSecret = isCredential(value, secretPath);
    if (isSecret && !this.#names.has(value)) this.#add(value, isSecretName(field) ? field : secretPath!);
    const isDistinct = isSecret || value.length >= minReusedLength || this.declared.redact(value) !== value;
    const name = this.#names.get(value);
    const isVariable = name?.startsWith(variablePrefix) && !isTrivial(value);
    return name !== undefined && (isDistinct || isVariable) ? `secrets.${name}` : undefined;
  }

  /** An escaped form of a declared secret becomes a secret of its own. */
  expressionForDeclared(spelling: string): string {
    if (!this.#names.has(spelling)) this.#add(spelling, 'escaped secret');
    return `secrets.${this.#names.get(spelling)}`;
  }

  #add(value: string, field: string): void {
    const base = `${prefix}${field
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
