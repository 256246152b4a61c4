import { withoutPasswords } from '../../system-under-test/contract/service.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import {
  isCredential,
  namedCredentialsIn,
  secretPathOf,
} from '../../system-under-test/define/application/secret-names.ts';
import { masked, SecretValues } from '../../system-under-test/define/secret-values.ts';
import type { Exchange } from '../client/exchange.ts';
import { secretsIn } from '../config/secret-options.ts';
import type { NodeStart, StoredExchange } from '../store/violation-record.ts';
import { defined } from '../support/defined.ts';

/** A shorter credential may be a word such as `postgres`, so it is hidden only where its name shows what it is. */
const minDistinctLength = 12;
const privateKey =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----(?:[\s\S]{0,16384}?-----END [A-Z ]*PRIVATE KEY-----|[\w+/=\s\\]*)/g;
const passwordInUrl = /(?<=:\/\/[^\s:/@"]{0,200}:)[^\s/@"]+(?=@)/g;
/** As in the data source names of Go's MySQL driver. */
const passwordInDsn = /(?<=\w:)[^\s:@"]+(?=@(?:tcp|unix)\()/g;
const cookieValue = /(?<=(?:^|[;,] ?)(?!domain|path|expires)[\w.-]{1,200}=)[^\s;,]+/gi;
/** `name: value`, `name = value` or `name value` on a line of a configuration file. */
const setting = /^([ \t]*(?:export )?([\w.-]+)(?:[ \t]*[:=][ \t]*|[ \t]+))([^\s{[].*)$/gm;
/** `--name=value` or `NAME=value`, as an argument or inside a shell command. */
const assignment = /(?<=^|\s)([\w.-]+)=(\S+)/g;
/** Such a setting says where a credential is. */
const locationName = /(file|path|dir|directory)$/i;

/** The fields of records that may quote a node or a command. Others are names and numbers, which must stay intact. */
const textFields = new Set([
  'why',
  'what',
  'text',
  'line',
  'logTail',
  'error',
  'message',
  'messages',
  'details',
  'headline',
  'sentence',
  'example',
  'answer',
  'usual',
  'notes',
  'measured',
  'crashTrace',
]);

/**
 * Every text that a run stores or shows passes through here. It hides the declared secrets, private keys, and values
 * whose names show that they are credentials. `start` and `exchange` learn the latter, to hide them elsewhere too.
 */
export class Redactor {
  /** Replaced if the run loads the system again. */
  system: Pick<System, 'redact' | 'application'>;
  readonly #learned = new SecretValues();

  constructor(system: Pick<System, 'redact' | 'application'>, options: Readonly<Record<string, string>> = {}) {
    this.system = system;
    // Of a URL, only the password is hidden.
    for (const secret of secretsIn(options)) if (!secret.includes('://')) this.#learned.addWithBase64(secret);
  }

  /** For text of any length. */
  readonly text = (text: string): string =>
    withoutPasswords(this.#learned.redact(this.system.redact?.(text) ?? text))
      // The times at which the lines of a log arrived go by their numbers.
      .replaceAll(privateKey, (key) => `***${key.replaceAll(/[^\n]/g, '')}`)
      .replaceAll(passwordInUrl, '***')
      .replaceAll(passwordInDsn, '***');

  /** Redacts the text fields of a record, and everything inside them. */
  record<Value>(value: Value, isText = false): Value {
    if (typeof value === 'string') return (isText ? this.text(value) : value) as Value;
    if (Array.isArray(value)) return value.map((item) => this.record(item, isText)) as Value;
    if (typeof value !== 'object' || value?.constructor !== Object) return value;
    const fields = Object.entries(value).map(([name, field]) => [
      name,
      this.record(field, isText || textFields.has(name)),
    ]);
    return Object.fromEntries(fields);
  }

  start(start: NodeStart): NodeStart {
    const { words, environment, files } = start;
    return {
      ...start,
      words: words.map((word, at) => this.#argument(word, words[at - 1])),
      environment: mapValues(environment, (value, name) => this.#value(name, value)),
      files: mapValues(files, (text) =>
        this.#content(text).replaceAll(setting, (_, head, name, value) => head + this.#value(name, value)),
      ),
    };
  }

  exchange({ responseHeaders, ...exchange }: Exchange): StoredExchange {
    const { path, headers, body, location, response } = exchange;
    // An application's redactor also knows the credentials that the application has issued.
    const hide = (text: string): string => this.#content(this.system.application?.redactor.text(text) ?? text);
    const hideHeader = (value: unknown, name: string): string => hide(this.#value(name, String(value)));
    return {
      ...exchange,
      path: hide(path),
      headers: mapValues(headers, hideHeader),
      ...(responseHeaders && { responseHeaders: mapValues(responseHeaders, hideHeader) }),
      ...(body !== undefined && { body: hide(body) }),
      ...(location !== undefined && { location: hide(location) }),
      response: hide(response),
    };
  }

  /** A value of a system file. `name` is its key, or the argument before it. */
  setting(name: string, value: string): string {
    return this.#argument(this.#value(name, value), undefined).replaceAll(
      setting,
      (_, head, key, rest) => head + this.#value(key, rest),
    );
  }

  /** Source code, in which only literals can be credentials. */
  code(text: string): string {
    return this.#content(text);
  }

  #argument(word: string, previous: string | undefined): string {
    const isValue = previous !== undefined && /^--?[\w.-]+$/.test(previous) && !word.startsWith('-');
    return this.#content(isValue ? this.#value(previous, word) : word).replaceAll(
      assignment,
      (_, name, value) => `${name}=${this.#value(name, value)}`,
    );
  }

  #value(name: string, value: string): string {
    // `--user NAME:PASSWORD`, as for curl and etcdctl. Docker's has the number of a group there.
    if (/^(?:-u|--user)$/.test(name))
      return this.text(value).replace(/(?<=^[^:]+:)(?!\d+$|\/\/).+/, (password) => this.#value('password', password));
    if (/^(?:none|off|disabled)$/i.test(value)) return this.text(value);
    if (/cookie/i.test(name)) for (const [cookie] of value.matchAll(cookieValue)) this.#learn(cookie);
    if (locationName.test(name) || !isCredential(value, secretPathOf(name))) return this.text(value);
    const [, scheme = '', credential = ''] = defined(
      /^((?:Basic|Bearer) )?(.*)$/s.exec(value),
      'the pattern matches any text',
    );
    this.#learn(credential.replace(/^(["'])(.*)\1$/, '$2'));
    return `${scheme}***`;
  }

  /** A small number is rather a fencing token, which a violation may be about. */
  #content(given: string): string {
    const text = this.text(given);
    const named = namedCredentialsIn(text).filter((span) => !/^\d{1,9}$/.test(text.slice(...span)));
    for (const span of named) this.#learn(text.slice(...span));
    return masked(text, named);
  }

  #learn(credential: string): void {
    if (credential.length >= minDistinctLength) this.#learned.addWithBase64(credential);
  }
}

const mapValues = <Value>(
  record: Readonly<Record<string, Value>>,
  map: (value: Value, name: string) => string,
): Record<string, string> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]));
