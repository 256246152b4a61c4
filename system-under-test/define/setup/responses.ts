/** The responses of one run, for later requests and for invariants. */
import { defined } from '../../contract/defined.ts';
import type { AppResponse, InvariantTools } from './definition.ts';
import type { RandomValues } from './random-values.ts';
import { SharedBodies } from './shared-bodies.ts';

type Unanswered = Pick<AppResponse, 'request' | 'variables'>;

/** Later requests choose among this many. With few, concurrent requests often act on the same data. */
const maxRecent = 8;

export class Responses {
  /** The responses to the setup, by name. */
  readonly setup: Record<string, AppResponse>;
  readonly #names: readonly string[];
  readonly #keepsAll: boolean;
  readonly #all = new Map<string, AppResponse[]>();
  readonly #bodies = new SharedBodies();
  /** By name, and by name and client. */
  readonly #recent = new Map<string, AppResponse[]>();
  /** By name and seed, so that a successful retry can remove its entry. */
  readonly #unknown = new Map<string, Map<number, Unanswered>>();

  /** `keepsAll`: an invariant may read them. */
  constructor(names: readonly string[], keepsAll: boolean, setup: Responses['setup'] = Object.create(null)) {
    this.setup = setup;
    this.#names = names;
    this.#keepsAll = keepsAll;
    for (const name of names) {
      this.#all.set(name, []);
      this.#unknown.set(name, new Map());
    }
  }

  addSuccess(name: string, seed: number, response: AppResponse): void {
    defined(this.#unknown.get(name), 'every request name is registered').delete(seed);
    if (this.#keepsAll)
      defined(this.#all.get(name), 'every request name is registered').push({
        ...response,
        body: response.body && this.#bodies.share(response.body),
      });
    const { client } = response.request;
    for (const key of client === undefined ? [name] : [name, `${name} ${client}`])
      this.#recent.set(key, [...(this.#recent.get(key) ?? []), response].slice(-maxRecent));
  }

  hasSucceeded(name: string): boolean {
    return this.#recent.has(name);
  }

  addUnknown(name: string, seed: number, request: Unanswered): void {
    if (this.#keepsAll) defined(this.#unknown.get(name), 'every request name is registered').set(seed, request);
  }

  /** Prefers the client's own responses, because it may not be allowed to use the data of others. */
  pickRecent(name: string, client: string | undefined, { pick }: RandomValues): AppResponse | undefined {
    const recent = this.#recent.get(`${name} ${client ?? ''}`) ?? this.#recent.get(name);
    return recent && pick(recent);
  }

  snapshot(): Pick<InvariantTools, 'responses' | 'unknown'> {
    const byName = <Entry>(entries: (name: string) => Iterable<Entry>): Record<string, Entry[]> =>
      Object.fromEntries(this.#names.map((name) => [name, [...entries(name)]]));
    const ofSetup = Object.entries(this.setup).map(([name, response]) => [name, [response]]);
    return {
      responses: {
        ...Object.fromEntries(ofSetup),
        ...byName((name) => defined(this.#all.get(name), 'every request name is registered')),
      },
      unknown: byName((name) => defined(this.#unknown.get(name), 'every request name is registered').values()),
    };
  }
}
