import { resolve } from 'node:path';
import type { DefinedSystem } from '../../../../system-under-test/define/defined-system.ts';
import { settingsOf } from '../../../api/run.ts';
import { activateConfig } from '../../../config/in-use.ts';
import type { LoadApi } from '../../../config/load.ts';
import { mostSevere } from '../../../support/exit-codes.ts';
import { asList, type OneOrMore } from '../../../support/one-or-more.ts';
import { raceLines } from '../report/text.ts';
import { withAccepted } from './derive/report/accepted-file.ts';
import { planRaces, raceDefaults } from './plan.ts';
import { runRaces } from './run-races.ts';

/** Options of `race`. They match the flags of `faultline race`. */
export interface RaceOptions {
  /** An application: the result of `defineSystem`, a name, or the path of a system file. */
  readonly system: DefinedSystem | string;
  /** The names of the races. Default: all. */
  readonly races?: OneOrMore<string>;
  /** Derives the races from the requests of this test command, in process or to `BASE_URL`. */
  readonly record?: string;
  /** Derives the races from this HAR file. */
  readonly har?: string;
  /** With `har`: the application's origin, if the file has several. */
  readonly origin?: string;
  /** Derives the races from the system's `requests`. */
  readonly fromRequests?: boolean;
  /** In derived races: the tables, columns and keys that are not compared. */
  readonly ignore?: readonly string[];
  /** In derived races: the titles of known findings, which do not fail. */
  readonly accept?: readonly string[];
  /** In derived races: the file of known findings. Default: `faultline-accepted.yaml` in the working directory, if present. */
  readonly acceptFile?: string;
  /** In derived races: the rules that must not excuse a difference, such as `'log'`. */
  readonly disable?: readonly string[];
  /** Faults to inject, one at every step. Default: none. */
  readonly nemesis?: OneOrMore<'kill' | 'lost-reply'>;
  /** Max switches away from a request that could continue. Default: 2, or 1 in derived races. */
  readonly preemptions?: number;
  /** Also executes orders that differ only in independent statements. */
  readonly allOrders?: boolean;
  /** Makes notes fail, such as a deadlock that surfaces as a 500. */
  readonly strict?: boolean;
  /** Max duration of each race. Default: `'5m'`, or `'10m'` for all derived races together. */
  readonly timeLimit?: string;
  /** How long the requests may make no progress. Default: that of the system. At least 10 s are allowed. */
  readonly requestTimeout?: string;
  /** Where the nodes run. Default: `'local'`. */
  readonly environment?: 'local' | 'compose';
  /** Values for the system's options. */
  readonly options?: Readonly<Record<string, string | number>>;
  /** The directory of stored runs. Default: `'store'`. */
  readonly store?: string;
  /** The config file. Default: `faultline.config.ts` in the working directory, if present. */
  readonly config?: string;
  /** Stops the search when aborted. The remaining races are undecided. */
  readonly signal?: AbortSignal;
}

/** The result of `race`. */
export interface RaceResult {
  /** The most severe verdict of the races. */
  readonly verdict: 'pass' | 'violation' | 'undecided';
  /** The result of each race, or the findings of a recording and then its summary. `why` is the title of its finding, or the bounds of its pass. */
  readonly races: readonly {
    readonly race: string;
    readonly verdict: RaceResult['verdict'];
    readonly why: string;
    readonly notes: readonly string[];
    /** What was guessed, ignored or left out. */
    readonly limits: readonly string[];
    /** The jobs, webhooks, files and stores that the verdict does not cover. */
    readonly notRaced?: readonly string[] | undefined;
    /** The jobs and webhooks that ran in lanes of their own. */
    readonly racedWork?: readonly string[] | undefined;
    /** Of a recording: the routes with a race that the time limit left undecided. */
    readonly left?: readonly string[] | undefined;
    readonly executions: number;
  }[];
  /** The directory with the logs and the results, for `faultline replay`. */
  readonly dir: string;
  /** The HTML report. */
  readonly report: string;
  /** The human-readable result, as printed by `faultline race`. */
  readonly explanation: string;
}

/** @throws Error if the options are invalid or the system does not start */
export async function race(given: RaceOptions, loadApi: LoadApi): Promise<RaceResult> {
  const {
    races = [],
    allOrders = false,
    strict = false,
    store = 'store',
    signal = new AbortController().signal,
  } = given;
  const { environment = raceDefaults.environment, preemptions, timeLimit, requestTimeout } = given;
  await activateConfig(given.config, loadApi);
  const { system, options, nemesis } = { ...raceDefaults, ...settingsOf(given) };
  const request = { system, options, nemesis, timeLimit, environment, preemptions, strict, reduces: !allOrders };
  const plan = planRaces({ ...request, requestTimeout, recording: withAccepted(given) }, asList(races));
  const { record, directory, report } = await runRaces(plan, {
    store: resolve(store),
    signal,
  });
  const { results, notes } = record;
  return {
    verdict: mostSevere(results.map(({ verdict }) => verdict)) as RaceResult['verdict'],
    races: results,
    dir: directory,
    report,
    explanation: [...results.flatMap((result) => raceLines(result)), ...notes, '', `report  ${report}`].join('\n'),
  };
}
