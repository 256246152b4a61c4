import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import type { Command, NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import { withoutPasswords } from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { masked, matchAt, SecretValues, type Span } from '../../../system-under-test/define/secret-values.ts';
import {
  isCredential,
  namedCredentialsIn,
  secretPathOf,
} from '../../../system-under-test/define/setup/secret-names.ts';
import type { Exchange } from '../../client/exchange.ts';
import { inheritedSecrets, secretsInEnvironment } from '../../config/inherited-secrets.ts';
import { declaredValues, knownSecrets, secretsIn } from '../../config/secret-options.ts';
import { minSecretLength, secretsInArgument, secretsInVariable } from '../../config/secret-shapes.ts';
import type { NodeStart, StoredExchange } from '../../store/violation-record.ts';
import { defined } from '../../support/defined.ts';

/** A shorter credential may be a word such as `postgres`, so it is hidden only where its name shows what it is. */
const minDistinctLength = 12;
const privateKey =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----(?:[\s\S]{0,16384}?-----END [A-Z ]*PRIVATE KEY-----|[\w+/=\s\\]*)/g;
const passwordInUrl = /(:\/\/[^\s:/@"]{0,200}:)[^\s/@"]+(?=@)/g;
/** As in the data source names of Go's MySQL driver. */
const passwordInDsn = /(:)(?<=\w:)[^\s:@"]+(?=@(?:tcp|unix)\()/g;
/** A part of every name that `secretPathOf` accepts. */
const secretWord =
  /pass|pwd|secret|token|auth|credential|signature|cookie|jwt|srf|pin\b|pin_|otp|cv[vc]|refresh|bearer|session[_-]?id|(?:recovery|backup|security)[_-]?code|(?:api|access|master|private|admin|client|app|session|signing|encryption|\bx[_-][\w-]{1,40})[_-]?key/gi;
/** As a log shows a header or a setting. */
const plainCredential =
  /(?:\bBearer (?=[\w.~+/=-]{12})|\bauthorization: Basic |(?:password|passwd|secret)=)([^\s"'&,;\\*<{$][^\s"'&,;\\]{2,})/dgi;
const maxParsedLength = 10_000;
const maxNameLength = 20;
/** A server may issue a new credential in every error. */
const maxLearnedSpellings = 2000;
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
  'changedFiles',
]);

type RedactedSystem = Partial<
  Pick<System, 'name' | 'options' | 'redact' | 'application' | 'simulation' | 'savedSecrets'>
>;

/**
 * Everything that a run stores passes through here. It knows the values of the nodes' environment, their arguments and the
 * declared secrets. A credential that only appears in a request, a response or a log is recognized by its name.
 */
export class Redactor {
  /** Replaced if the run loads the system again. */
  system: RedactedSystem;
  readonly #inherited = inheritedSecrets();
  /** What the nodes were started with. */
  readonly #given = new SecretValues();
  /** Known by their names. The data of the history may look like these, so they are not searched there. */
  readonly #learned = new SecretValues();
  readonly #publicNames: string;
  /** The workload's own values that resemble a secret. A read must return them unchanged, or it would look wrong. */
  readonly #sent = new Set<string>();

  /** `names` are those of the run that a variable may repeat, such as its nodes. */
  constructor(system: RedactedSystem, options: Readonly<Record<string, string>> = {}, names: readonly string[] = []) {
    this.system = system;
    const declared = declaredValues(system.options ?? {});
    const secrets = [...secretsIn(options), ...declared.secret];
    const chosen = Object.values(options).filter((value) => !secrets.includes(value));
    this.#publicNames = [system.name, ...names, ...declared.ordinary, ...chosen].join('\n');
    for (const secret of secrets.flatMap(secretsInVariable)) this.#given.addWithBase64(secret);
    // Of a URL, only the credentials are hidden.
    for (const secret of secretsIn(options)) if (!secret.includes('://')) this.#learned.addWithBase64(secret);
  }

  /** Changes when it has learned a secret. */
  get revision(): number {
    return this.#given.size + this.#learned.size + Object.keys(this.system.savedSecrets?.saved ?? {}).length;
  }

  /** For text of any length. */
  readonly text = (given: string): string => {
    const text = this.#withoutValues(given);
    return masked(text, namedIn(text));
  };

  /** Call it before a node starts with these variables. */
  learnEnvironment(environment: Readonly<Record<string, string | undefined>>): void {
    this.#addGiven(secretsInEnvironment(environment));
  }

  /** The system to start, whose commands this redactor learns from. A run uses `StartLog` instead. */
  observed(system: System): System {
    const { processes } = system;
    if (processes === undefined) return system;
    const command = async (launch: NodeLaunch): Promise<Command> => {
      const given = await processes.command(launch);
      const { program = 'node', environment = {}, files = {} } = given;
      this.start({ node: launch.id, words: [program, ...given.arguments], environment, files });
      return given;
    };
    return { ...system, processes: { ...processes, command } };
  }

  /** The checkers compare the values of operations, so those lose only secrets that no workload has written. */
  event(event: HistoryEvent): HistoryEvent {
    if (event.process === 'nemesis') return this.record(event);
    if (event.type === 'invoke') {
      for (const text of longStringsIn([event.key, event.value])) if (this.data(text) !== text) this.#sent.add(text);
      return event;
    }
    if (event.error !== undefined) return { ...event, error: mapStrings(event.error, (text) => this.#content(text)) };
    if (longStringsIn([event.value, event.result]).every((text) => this.data(text) === text)) return event;
    const { value, result } = this.data({ value: event.value, result: event.result });
    return { ...event, ...(value !== undefined && { value }), ...(result !== undefined && { result }) };
  }

  /** Hides what the nodes were started with, in all strings of a value. */
  data<Value>(value: Value): Value {
    return mapStrings(value, (text) =>
      this.#sent.has(text) ? text : masked(text, [...this.#inherited.spansIn(text), ...this.#given.spansIn(text)]),
    );
  }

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
    this.learnEnvironment(environment);
    // A reference system has no secrets in its arguments.
    if (this.system.simulation === undefined) this.#addGiven(words.slice(1).flatMap(secretsInArgument));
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
    if (/^(?:none|off|disabled)$/i.test(value) || isNumberOfLock(name, value)) return this.text(value);
    if (/cookie/i.test(name)) for (const [cookie] of value.matchAll(cookieValue)) this.#learn(cookie);
    if (locationName.test(name) || !isCredential(value, secretPathOf(name))) return this.text(value);
    const [, scheme = '', credential = ''] = defined(
      /^((?:Basic|Bearer) )?(.*)$/s.exec(value),
      'the pattern matches any text',
    );
    this.#learn(credential.replace(/^(["'])(.*)\1$/, '$2'));
    return `${scheme}***`;
  }

  #withoutValues(given: string): string {
    const text = this.system.redact?.(given) ?? given;
    const spans = [this.#inherited, this.#given, this.#learned].flatMap((values) => values.spansIn(text));
    return (
      withoutPasswords(masked(text, spans))
        // The times at which the lines of a log arrived go by their numbers.
        .replaceAll(privateKey, (key) => `***${key.replaceAll(/[^\n]/g, '')}`)
        .replaceAll(passwordInUrl, '$1***')
        .replaceAll(passwordInDsn, '$1***')
    );
  }

  /** Like `text`, and hides the named credentials elsewhere too. */
  #content(given: string): string {
    const text = this.#withoutValues(given);
    const named = namedIn(text);
    for (const span of named) this.#learn(text.slice(...span));
    return masked(text, named);
  }

  #addGiven(secrets: readonly string[]): void {
    for (const secret of secrets.filter((one) => !this.#publicNames.includes(one))) {
      this.#given.addWithBase64(secret);
      knownSecrets.add(secret);
    }
  }

  #learn(credential: string): void {
    if (credential.length >= minDistinctLength && this.#learned.size < maxLearnedSpellings)
      this.#learned.addWithBase64(credential);
  }
}

/** The credentials that have a name in a text. A log is long, so only the lines with such a word are parsed. */
function namedIn(text: string): Span[] {
  const spans: Span[] = [];
  for (let word = matchAt(secretWord, text, 0); word !== null; ) {
    const start = text.lastIndexOf('\n', word.index) + 1;
    const lineEnd = text.indexOf('\n', word.index);
    // The value of a multipart form or of indented JSON is on later lines.
    const end = lineEnd < 0 || text.length <= maxParsedLength ? text.length : lineEnd;
    const part = text.slice(start, end);
    const inPlainText = Array.from(part.matchAll(plainCredential), (match) =>
      defined(match.indices?.[1], 'it has a group'),
    );
    for (const [from, to] of [...namedCredentialsIn(part), ...inPlainText]) {
      const name = part.slice(Math.max(0, from - maxNameLength), from);
      if (!isNumberOfLock(name, part.slice(from, to)) && !/^\d{1,9}$/.test(part.slice(from, to)))
        spans.push([start + from, start + to]);
    }
    word = matchAt(secretWord, text, end);
  }
  return spans;
}

/** A fencing token has any number of digits, and a violation may be about it. */
const isNumberOfLock = (name: string, value: string): boolean => /^\d+$/.test(value) && /tokens?\W*$/i.test(name);

/** Only these can contain a secret of the environment. */
function longStringsIn(value: unknown, found: string[] = []): string[] {
  if (typeof value === 'string' && value.length >= minSecretLength) found.push(value);
  else if (typeof value === 'object' && value !== null)
    for (const inner of Array.isArray(value) ? value : Object.values(value)) longStringsIn(inner, found);
  return found;
}

function mapStrings<Value>(value: Value, map: (text: string) => string): Value {
  if (typeof value === 'string') return map(value) as Value;
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, map)) as Value;
  if (typeof value !== 'object' || value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, mapStrings(field, map)])) as Value;
}

const mapValues = <Value>(
  record: Readonly<Record<string, Value>>,
  map: (value: Value, name: string) => string,
): Record<string, string> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]));
