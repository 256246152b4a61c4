import type { HttpRequest, Tls } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';

/**
 * The node on which a membership change or an admin action runs.
 *
 * @example
 * import type { ActionTarget } from 'faultline';
 *
 * export const compact = async ({ client }: ActionTarget<{ compact(): Promise<void> }>) => (await client()).compact();
 */
export interface ActionTarget<Client = unknown> {
  /** The node's name. */
  readonly node: string;
  /** The node's host. */
  readonly host: string;
  /** The node's client port. */
  readonly port: number;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
  /** The values that `bootstrap` has saved. */
  readonly secrets?: Readonly<Record<string, Json>>;
  /** With the field `tls`: the client's certificates, as PEM text. */
  readonly tls?: Tls;
  /** Aborted when the action has ended or timed out. */
  readonly signal: AbortSignal;
  /** Connects to the node with the system's `connect`. faultline closes the client. */
  readonly client: () => Promise<Client>;
}

interface RequestStep {
  readonly method?: HttpRequest['method'];
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Json;
  readonly text?: string;
  readonly succeeds?: string;
}

interface CommandStep {
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly inContainer?: boolean;
  readonly succeeds?: string;
}

/**
 * An HTTP request or a command as in a system file, a list of them, or a function. A function fails by throwing or by
 * returning false.
 *
 * @example
 * import type { ActionDefinition } from 'faultline';
 *
 * export const save: ActionDefinition = { command: ['redis-cli', '-e', '-h', '{{host}}', '-p', '{{port}}', 'save'] };
 */
export type ActionDefinition<Client = unknown, Subject = unknown> =
  | RequestStep
  | CommandStep
  | readonly (RequestStep | CommandStep)[]
  | ((target: ActionTarget<Client>, subject: Subject) => unknown);

/**
 * A step of `bootstrap`, `afterStart` or `repair`: an HTTP request or a command, as in a system file.
 *
 * @example
 * import type { StartStep } from 'faultline';
 *
 * export const init: StartStep = { method: 'POST', path: '/init', secrets: { token: 'body.token' } };
 */
export type StartStep = (RequestStep | CommandStep) & {
  /** In `bootstrap`: the nodes for which the step runs, one after the other. Default: `'first'`. */
  readonly for?: 'first' | 'others' | 'all';
  /** Runs the step on the first node instead. `node` and `peer` still describe the other node. */
  readonly on?: 'first';
  /** JSONata expressions on the response. Later steps and operations use their values as `secrets.NAME`. */
  readonly secrets?: Readonly<Record<string, string>>;
};

/**
 * An action for `--nemesis admin`, such as a snapshot or a compaction.
 *
 * @example
 * import type { AdminDefinition } from 'faultline';
 *
 * export const compact: AdminDefinition = { run: { method: 'POST', path: '/compact' }, timeout: '30s' };
 */
export interface AdminDefinition<Client = unknown, Role extends string = string> {
  /** Runs on a random node, and on the next one if it fails. */
  readonly run: ActionDefinition<Client>;
  /** With `roles`: the role whose nodes it runs on. Default: `clientsUse`. */
  readonly role?: Role;
  /** The time limit on one node. Default: `'10s'`. */
  readonly timeout?: string;
}

interface MemberChange {
  readonly node: string;
  readonly peer: string;
  readonly member: Json;
}

/**
 * The actions of `--nemesis membership`. They run on the leader, and are repeated until the member list shows the change.
 *
 * @example
 * import type { MembersDefinition } from 'faultline';
 *
 * export const members: MembersDefinition = {
 *   list: async ({ host, port }) => (await fetch(`http://${host}:${port}/members`)).json(),
 *   remove: { method: 'DELETE', path: '/members/{{member}}' },
 *   add: { command: ['./ctl', '--server={{host}}:{{port}}', 'add', '{{node}}', '{{peer}}'] },
 * };
 */
export interface MembersDefinition<Client = unknown> {
  /** Returns the voters as an object that maps a node's name or peer address to its member id. */
  readonly list: ActionDefinition<Client>;
  /** A JSONata expression that extracts that object from the result of `list`. Default: `body`. */
  readonly voters?: string;
  /** Removes a member. A function's second argument has the `node`, its `peer` address and its id as `member`. */
  readonly remove: ActionDefinition<Client, MemberChange>;
  /** Adds a node, which has no data. */
  readonly add: ActionDefinition<Client, MemberChange>;
  /** A new member starts before `add`, as it must if it catches up before it votes. By default, it starts afterwards. */
  readonly startsFirst?: boolean;
  /** Makes a member the leader. */
  readonly transfer?: ActionDefinition<Client, MemberChange>;
  /** The time limit of each action. Default: `'3s'`. */
  readonly timeout?: string;
}
