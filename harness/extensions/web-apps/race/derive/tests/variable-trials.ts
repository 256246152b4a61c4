/** Finds out by trial with which of the tests' variables the application does what it did in the tests. */

import type { Crash } from '../../../../../environments/cluster/environment.ts';
import type { RaceClient } from '../../../system/race.ts';
import type { Variables } from '../../application/race-variables.ts';
import { Undecided } from '../../errors.ts';
import { variablePrefix } from '../../recorded-secrets.ts';
import type { DecideOptions } from '../../search/decide.ts';
import type { Recording } from '../record/recording.ts';
import { listed } from './replay-summary.ts';
import { isWriting, type TestRequest, testRequestsIn } from './selection.ts';
import { StateReplay } from './state-replay.ts';

export interface ChosenReplay {
  readonly replay: StateReplay;
  readonly variables: Variables;
  /** Those that happened with other variables. */
  readonly otherCrashes: readonly Crash[];
  readonly notes: readonly string[];
}

type Attempt = Pick<ChosenReplay, 'replay' | 'variables'> & { readonly crashes: readonly Crash[] };

/** `unusable`: the application did not start, or used another database than the run's. */
type Outcome = 'repeated' | 'differed' | 'server error' | 'unusable';

const maxRetriedKinds = 5;
/** Each costs a restart. */
const maxSuspects = 8;

const merged = (base: Variables, groups: readonly Variables[]): Variables => Object.assign({}, base, ...groups);
/** Decides only the order of the trials. */
const suspicionOf = (group: Variables): number =>
  Number(/DB|DATABASE|SCHEMA|HOST|PORT|URL|ENV/.test(Object.keys(group).join()));

export class VariableTrials {
  readonly #recording: Recording;
  readonly #client: RaceClient;
  readonly #options: DecideOptions;
  readonly #run: (replay: StateReplay) => Promise<void>;
  /** A request that makes the application use its database. */
  readonly #probes: readonly TestRequest[];
  /** The variables with which the application did not work. */
  readonly #harmful: string[] = [];

  /** `run` performs a whole replay. */
  constructor(
    recording: Recording,
    client: RaceClient,
    options: DecideOptions,
    run: (replay: StateReplay) => Promise<void>,
  ) {
    this.#recording = recording;
    this.#client = client;
    this.#options = options;
    this.#run = run;
    this.#probes = testRequestsIn(recording.exchanges).filter(isWriting).slice(0, 1);
  }

  /** Resolves to the replay that lost the fewest writes, and leaves the application with its variables. @throws Undecided */
  async choose(): Promise<ChosenReplay> {
    const { testbed } = this.#options;
    const { settings, reserves, values } = this.#recording.variables;
    const { length: earlierCrashes } = testbed.processes.crashes;
    for (const variables of [...values, settings]) this.#hide(variables);
    const singles = Object.entries(settings).map(([name, value]) => ({ [name]: value }));
    const usable = await this.#withHarmless({}, singles);
    let best = await this.#replayWith(usable);
    if (best.replay.lost.length > 0) best = await this.#betterOf(best, await this.#withHarmless(usable, reserves));
    if (best.replay.lost.length > 0 && Object.keys(usable).length > 0) best = await this.#betterOf(best, {});
    await testbed.setVariables(best.variables);
    this.#hide(best.variables);
    const otherCrashes = testbed.processes.crashes.slice(earlierCrashes).filter((one) => !best.crashes.includes(one));
    return { ...best, otherCrashes, notes: this.#notesFor(best.variables, usable) };
  }

  /** Adds the groups with which the application still starts and uses the run's database. */
  async #withHarmless(base: Variables, groups: readonly Variables[]): Promise<Variables> {
    const starting = await this.#starting(base, groups);
    if (starting.length === 0) return base;
    const all = merged(base, starting);
    const outcome = await this.#try(this.#probes, all);
    if (outcome === 'repeated' || outcome === 'differed') return all;
    // No bisection: without another variable, the request may be refused before it reaches a database.
    for (const suspect of starting.toSorted((a, b) => suspicionOf(b) - suspicionOf(a)).slice(0, maxSuspects)) {
      const others = merged(
        base,
        starting.filter((group) => group !== suspect),
      );
      if ((await this.#try(this.#probes, others)) !== 'repeated') continue;
      this.#harmful.push(...Object.keys(suspect));
      return others;
    }
    if (outcome === 'server error') return all;
    this.#harmful.push(...starting.flatMap(Object.keys));
    return base;
  }

  /** Bisection finds the groups with which the application does not start. Resolves to the others. */
  async #starting(base: Variables, groups: readonly Variables[]): Promise<readonly Variables[]> {
    if (groups.length === 0 || (await this.#startsWith(merged(base, groups)))) return groups;
    if (groups.length === 1) {
      this.#harmful.push(...Object.keys(groups[0]!));
      return [];
    }
    const half = groups.length >> 1;
    const first = await this.#starting(base, groups.slice(0, half));
    return [...first, ...(await this.#starting(merged(base, first), groups.slice(half)))];
  }

  async #startsWith(variables: Variables): Promise<boolean> {
    const { testbed, signal, onProgress } = this.#options;
    onProgress("trying the tests' variables");
    await testbed.setVariables(variables);
    const hasStarted = await testbed.processes.tryStart();
    signal.throwIfAborted();
    return hasStarted;
  }

  /** The best outcome of any of the requests. */
  async #try(requests: readonly TestRequest[], variables: Variables): Promise<Outcome> {
    const { testbed } = this.#options;
    if (!(await this.#startsWith(variables))) return 'unusable';
    const replay = this.#newReplay();
    const repeats = await replay.repeatsAny(requests).catch((error: unknown) => {
      if (!(error instanceof Undecided) || testbed.variables.failure === undefined) throw error;
    });
    if (testbed.variables.failure !== undefined) return 'unusable';
    if (repeats) return 'repeated';
    return replay.hasServerError ? 'server error' : 'differed';
  }

  async #betterOf(known: Attempt, variables: Variables): Promise<Attempt> {
    const { lost } = known.replay;
    if (variables === known.variables) return known;
    if ((await this.#try(lost.slice(0, maxRetriedKinds), variables)) !== 'repeated') return known;
    const other = await this.#replayWith(variables);
    return other.replay.lost.length < lost.length ? other : known;
  }

  async #replayWith(variables: Variables): Promise<Attempt> {
    const { testbed } = this.#options;
    const { length } = testbed.processes.crashes;
    this.#hide(variables);
    await testbed.setVariables(variables);
    const replay = this.#newReplay();
    await this.#run(replay);
    return { replay, variables, crashes: testbed.processes.crashes.slice(length) };
  }

  #newReplay(): StateReplay {
    return new StateReplay(this.#recording.exchanges, this.#client, this.#options);
  }

  /** Each value becomes a secret. The name of the variable is for the value that the application has. */
  #hide(variables: Variables): void {
    const { secrets } = this.#client;
    this.#options.testbed.variables.hide(variables);
    for (const [name, value] of Object.entries(variables)) {
      const earlier = secrets[variablePrefix + name];
      if (earlier !== undefined && earlier !== value)
        this.#client.addSecret(`${variablePrefix}${name}_${Object.keys(secrets).length}`, earlier);
      this.#client.addSecret(variablePrefix + name, value);
    }
  }

  #notesFor(chosen: Variables, usable: Variables): string[] {
    const { varying } = this.#recording.variables;
    const passed = Object.keys(chosen);
    const dropped = Object.keys(usable).filter((name) => !passed.includes(name));
    const notes: string[] = [];
    if (passed.length > 0) notes.push(`the application ran with the tests' values of ${listed(passed)}`);
    if (this.#harmful.length > 0)
      notes.push(
        `the application ran without the tests' ${listed(this.#harmful)}, with which it did not start, or did not serve requests from the run's database`,
      );
    if (dropped.length > 0)
      notes.push(`the application ran without the tests' ${listed(dropped)}, with which fewer writes were replayed`);
    if (varying.length > 0)
      notes.push(
        `the tests used different values of ${listed(varying)}, and only the most frequent one was tried; record the other tests separately`,
      );
    return notes;
  }
}
