import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { withoutPasswords } from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Scope, Secret } from '../../../system-under-test/define/secret-values.ts';
import { masked, minDistinctLength, SecretValues, stringsIn } from '../../../system-under-test/define/secret-values.ts';
import { credentialsInOutput, isSecretSetting } from '../../../system-under-test/define/setup/secret-names.ts';
import type { Exchange } from '../../client/exchange.ts';
import { environmentSecrets, hideOnTerminal } from '../../config/known-secrets.ts';
import { declaredValues, secretsIn, secretsOfOption } from '../../config/secret-options.ts';
import { minLength, secretsOfArgument, secretsOfDefined } from '../../config/secret-sources.ts';
import type { NodeStart, StoredExchange } from '../../store/violation-record.ts';
import { observingSystem, startOf } from '../observe/observed-commands.ts';

const privateKey =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----(?:[\s\S]{0,16384}?-----END [A-Z ]*PRIVATE KEY-----|[\w+/=\s\\]*)/g;
const passwordInUrl = /(:\/\/[^\s:/@"]{0,200}:)[^\s/@"]+(?=@)/g;
/** As in the data source names of Go's MySQL driver. */
const passwordInDsn = /(:)(?<=\w:)[^\s:@"]+(?=@(?:tcp|unix)\()/g;
/** A server may issue a new credential in every error. */
const maxLearnedSpellings = 2000;
const cookieValue = /(?<=(?:^|[;,] ?)(?!domain|path|expires)[\w.-]{1,200}=)[^\s;,]+/gi;
/** `name: value`, `name = value` or `name value` on a line of a configuration file. */
const setting = /^([ \t]*(?:export )?([\w.-]+)(?:[ \t]*[:=][ \t]*|[ \t]+))([^\s{[].*)$/gm;
/** `--name=value` or `NAME=value`, as an argument or inside a shell command. */
const assignment = /(?<=^|\s)([\w.-]+)=(\S+)/g;

/** The fields of records that may quote a node or a command. Others are names and numbers, which must stay intact. */
const textField =
  /^(?:why|what|text|messages?|details|headline|sentence|example|answer|usual|notes|measured|crashTrace|changedFiles)$/;
const outputField = /^(?:line|logTail|error)$/;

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
  readonly #inherited = environmentSecrets().set;
  /** What the nodes were started with. */
  readonly #given = new SecretValues();
  /** Known by their names. The data of the history may look like these, so they are not searched there. */
  readonly #learned = new SecretValues();
  readonly #publicNames: string;
  /** How the history shows the values that contain a secret. */
  readonly #shown = new Map<string, string>();

  /** `names` are those of the run that a variable may repeat, such as its nodes. */
  constructor(system: RedactedSystem, options: Readonly<Record<string, string>> = {}, names: readonly string[] = []) {
    this.system = system;
    const declared = declaredValues(system.options ?? {});
    const secrets = [...secretsIn(options), ...declared.secret];
    const chosen = Object.values(options).filter((value) => !secrets.includes(value));
    this.#publicNames = [system.name, ...names, ...declared.ordinary, ...chosen].join('\n');
    this.#given.addAll(secrets.flatMap(secretsOfOption));
    // Like a declared secret, a given one is hidden however short it is.
    for (const secret of secretsIn(options)) if (!secret.includes('://')) this.#learned.add(secret);
  }

  /** Changes when it has learned a secret. */
  get revision(): number {
    return this.#given.size + this.#learned.size + Object.keys(this.system.savedSecrets?.saved ?? {}).length;
  }

  /** For text of any length. */
  readonly text = (text: string, kind: Scope = 'output'): string => this.#redact(text, kind);

  /** Call it before a node starts with these variables. */
  learnEnvironment(environment: Readonly<Record<string, string>>): void {
    this.#addGiven(Object.entries(environment).flatMap(([name, value]) => secretsOfDefined(name, value)));
  }

  /** The system to start, whose commands this redactor learns from. A run uses `StartLog` instead. */
  observed(system: System): System {
    return observingSystem(system, (observed) => this.start(startOf(observed)));
  }

  event(event: HistoryEvent): HistoryEvent {
    if (event.process === 'nemesis') return this.record(event);
    const show = (text: string): string => this.#operationValue(text, event.type === 'invoke');
    const hide = (text: string): string => this.content(text, 'output');
    const shown = event.error === undefined ? event : { ...event, error: mapStrings(event.error, hide) };
    const { key, value, result } = event;
    if (stringsIn([key, value, result]).every((text) => show(text) === text)) return shown;
    return { ...shown, ...mapStrings<object>({ key, value, result }, show) };
  }

  /** Hides what the nodes were started with, in all strings of a value. `kind` is that of its text fields. */
  data<Value>(value: Value, kind: Scope): Value {
    return mapStrings(value, (text, field) => this.#withoutKnown(text, field === undefined ? 'own' : kind));
  }

  /** Redacts the text fields of a record, and everything inside them. */
  record<Value>(value: Value, kind: Scope = 'message'): Value {
    return mapStrings(value, (text, field) =>
      field === undefined ? text : this.text(text, outputField.test(field) ? 'output' : kind),
    );
  }

  start(start: NodeStart): NodeStart {
    const { words, environment, files } = start;
    this.learnEnvironment(environment);
    // A reference system has no secrets in its arguments.
    if (this.system.simulation === undefined)
      this.#addGiven(words.slice(1).flatMap((word, at) => secretsOfArgument(words[at] ?? '', word)));
    const hide = (text: string): string => this.#withoutKnown(text, 'output');
    return {
      ...start,
      words: words.map((word, at) => hide(this.#argument(word, words[at - 1]))),
      environment: mapValues(environment, (value, name) => hide(this.#value(name, value))),
      files: mapValues(files, (text) => hide(this.#settingsIn(this.content(text, 'own')))),
    };
  }

  exchange({ responseHeaders, ...exchange }: Exchange): StoredExchange {
    const { path, headers, body, location, response } = exchange;
    // An application's redactor also knows the credentials that the application has issued.
    const hide = (text: string): string => this.content(this.system.application?.redactor.text(text) ?? text, 'output');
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
    return this.#settingsIn(this.#argument(this.#value(name, value), undefined));
  }

  /** Like `text`, and hides the named credentials elsewhere too. */
  content(text: string, kind: Scope): string {
    return this.#redact(text, kind, (credential) => this.#learn(credential));
  }

  /**
   * The checkers compare these, so equal values must stay equal, and different ones different. A value that the workload
   * has chosen is no secret.
   */
  #operationValue(text: string, isInvocation: boolean): string {
    const hidden = text.length < minLength ? text : this.#withoutKnown(text, 'own');
    if (hidden !== text && !this.#shown.has(text))
      this.#shown.set(text, isInvocation ? text : hidden.replace('***', `***(${this.#shown.size + 1})`));
    return this.#shown.get(text) ?? text;
  }

  #settingsIn(text: string): string {
    return text.replaceAll(setting, (_, head, name, value) => head + this.#value(name, value));
  }

  #argument(word: string, previous: string | undefined): string {
    const isValue = previous !== undefined && /^--?[\w.-]+$/.test(previous) && !word.startsWith('-');
    return this.content(isValue ? this.#value(previous, word) : word, 'own').replaceAll(
      assignment,
      (_, name, value) => `${name}=${this.#value(name, value)}`,
    );
  }

  #value(name: string, value: string): string {
    // `--user NAME:PASSWORD`, as for curl and etcdctl. Docker's has the number of a group there.
    const [, user, password] = (/^(?:-u|--user)$/.test(name) && /^([^:]+):(?!\d+$|\/\/)(.+)/.exec(value)) || [];
    if (password !== undefined) return `${this.text(user ?? '', 'own')}:${this.#value('password', password)}`;
    if (/cookie/i.test(name)) for (const [cookie] of value.matchAll(cookieValue)) this.#learn(cookie);
    if (!isSecretSetting(name, value)) return this.text(value, 'own');
    const [scheme = ''] = /^(?:Basic|Bearer) /.exec(value) ?? [];
    this.#learn(value.slice(scheme.length).replace(/^(["'])(.*)\1$/, '$2'));
    return `${scheme}***`;
  }

  /** Words are hidden last, since one of them may be the name that marks a credential. */
  #redact(given: string, kind: Scope, onNamed?: (credential: string) => void): string {
    const raw = this.system.redact?.(given) ?? given;
    const spans = [this.#inherited, this.#given, this.#learned].flatMap((values) => values.spansIn(raw, 'own'));
    const text = withoutPasswords(masked(raw, spans))
      // The times at which the lines of a log arrived go by their numbers.
      .replaceAll(privateKey, (key) => `***${key.replaceAll(/[^\n]/g, '')}`)
      .replaceAll(passwordInUrl, '$1***')
      .replaceAll(passwordInDsn, '$1***');
    const named = credentialsInOutput(text);
    for (const span of named) onNamed?.(text.slice(...span));
    return this.#withoutKnown(masked(text, named), kind);
  }

  #withoutKnown(text: string, kind: Scope): string {
    return masked(text, [...this.#inherited.spansIn(text, kind), ...this.#given.spansIn(text, kind)]);
  }

  #addGiven(found: readonly Secret[]): void {
    const secrets = found.filter(([value]) => !this.#publicNames.includes(value));
    this.#given.addAll(secrets);
    hideOnTerminal(secrets);
  }

  #learn(credential: string): void {
    if (credential.length >= minDistinctLength && this.#learned.size < maxLearnedSpellings)
      this.#learned.add(credential);
  }
}

/** `field` is the innermost text field around a string. */
function mapStrings<Value>(value: Value, map: (text: string, field?: string) => string, field?: string): Value {
  if (typeof value === 'string') return map(value, field) as Value;
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, map, field)) as Value;
  if (typeof value !== 'object' || value?.constructor !== Object) return value;
  const fieldAt = (name: string) => (textField.test(name) || outputField.test(name) ? name : field);
  return mapValues(value as Record<string, unknown>, (inner, name) => mapStrings(inner, map, fieldAt(name))) as Value;
}

const mapValues = <From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, name: string) => To,
): Record<string, To> => Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]));
