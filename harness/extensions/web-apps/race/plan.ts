/** Validates what `faultline race` is asked to do, before anything starts. */

import { clientNodes, mockRoles, serviceRoles } from '../../../../system-under-test/contract/topology.ts';
import { withRequestTimeout } from '../../../client/request-timeout.ts';
import { withKnownSecrets } from '../../../config/secret-options.ts';
import { environmentNamed, environments } from '../../../environments/catalogue.ts';
import { clusterOf } from '../../../run/plan.ts';
import type { RaceRecord, RaceSettings, RaceVerdict } from '../../../store/race-record.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError, unknownName } from '../../../support/errors.ts';
import { durationMs } from '../../../support/units.ts';
import { rules } from '../checker/tolerances.ts';
import { racingOf } from '../system/race.ts';
import type { DerivationPlan } from './derive/derived-races.ts';
import { type RecordingRequest, sourceOf } from './derive/record/source.ts';
import { storedRaces } from './derive/report/saved-races.ts';
import type { RaceTask } from './search/decide.ts';

export const raceDefaults = { environment: 'local', nemesis: 'none', preemptions: 2, timeLimit: '5m' } as const;
/** A recording has many races, and its time limit is for all of them. */
export const auditDefaults = { preemptions: 1, timeLimit: '10m' } as const;

const faultNames = ['kill', 'lost-reply'] as const;
const maxPreemptions = 100;

export interface RaceRequest extends Omit<RaceSettings, 'faults' | 'timeLimitMs' | 'preemptions'> {
  readonly nemesis: string;
  readonly preemptions?: number | undefined;
  readonly timeLimit?: string | undefined;
  readonly recording?: RecordingRequest;
}

export interface RacePlan {
  readonly settings: RaceSettings;
  readonly cluster: ReturnType<typeof clusterOf>;
  readonly tasks: readonly RaceTask[];
  /** In place of `tasks`. */
  readonly audit?: DerivationPlan;
}

/** Without `names`, all races. @throws UsageError */
export function planRaces({ nemesis, recording = {}, ...request }: RaceRequest, names: readonly string[]): RacePlan {
  const source = sourceOf(recording);
  const defaults = source === undefined ? raceDefaults : auditDefaults;
  const { timeLimit = defaults.timeLimit, preemptions = defaults.preemptions, ...rest } = request;
  const given: readonly string[] =
    nemesis === 'all' ? faultNames : nemesis === 'none' ? [] : nemesis.split(',').map((name) => name.trim());
  const unknown = given.find((name) => !faultNames.some((known) => known === name));
  if (unknown !== undefined) throw unknownName('fault of a race', unknown, faultNames);
  if (!Number.isInteger(preemptions) || preemptions < 1 || preemptions > maxPreemptions)
    throw new UsageError(`--preemptions: expected a whole number from 1 to ${maxPreemptions}, found ${preemptions}`);
  const faults = faultNames.filter((name) => given.includes(name));
  const settings = { ...rest, preemptions, faults, timeLimitMs: durationMs(timeLimit, '--time-limit') };
  if (source === undefined) return planOf(settings, names);
  if (names.length > 0)
    throw new UsageError(`expected no names of races with a recording, found '${names[0]}'; put a command in quotes`);
  const { ignore = [], accept: titles = [], accepted = [], acceptAll = false, disable = [] } = recording;
  const accept = [...titles.map((finding) => ({ finding })), ...accepted];
  requireRules(disable, '--disable');
  const cluster = clusterFor(settings);
  requireRestorable(cluster);
  const { name, application } = cluster.system;
  if (source.kind === 'requests' && application === undefined)
    throw new UsageError(`--from-requests: system '${name}' has no 'requests'`);
  return {
    settings,
    cluster,
    tasks: [],
    audit: { source, ignore, accept, acceptAll, disable, client: racingOf(cluster.system)!.createClient() },
  };
}

/** Repeats the orders of the stored findings. @throws UsageError */
export function planReplay(
  { settings, results }: RaceRecord,
  changed: Pick<RaceSettings, 'environment' | 'options' | 'requestTimeout'>,
): RacePlan {
  const found = results.filter(({ findings }) => findings.length > 0);
  if (found.length === 0) throw new UsageError('these races have no finding, so there is no order to replay');
  const plan = planOf(
    withKnownSecrets({ ...settings, ...changed }),
    found.map(({ race }) => race),
    found.filter(({ entry }) => entry !== undefined),
  );
  const tasks = plan.tasks.map(({ race }): RaceTask => {
    const { findings, restarts, requests } = defined(
      found.find((result) => result.race === race.name),
      'each race has a result',
    );
    const orders = findings.map(({ order }) => order);
    const size = Math.max(
      requests.length,
      ...orders.flatMap((order) => order.requests.map((lane) => lane + 1 - (order.caused?.length ?? 0))),
    );
    if (size !== race.requests.length)
      throw new UsageError(
        `race '${race.name}': the stored order has ${size} requests, but the race now has ${race.requests.length}`,
      );
    return { race: { ...race, restart: restarts }, orders };
  });
  return { ...plan, tasks };
}

function clusterFor(settings: RaceSettings): RacePlan['cluster'] {
  if (!environmentNamed(settings.environment).intercepts) {
    const expected = environments.filter(({ intercepts }) => intercepts).map(({ name }) => name);
    throw new UsageError(`--environment: expected ${expected.join(' or ')} for races, found '${settings.environment}'`);
  }
  const cluster = clusterOf(settings);
  return { ...cluster, system: withRequestTimeout(cluster.system, settings.requestTimeout) };
}

function requireRules(names: readonly string[], place: string): void {
  const known = Object.keys(rules);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`${place}: unknown rule '${unknown}'; expected one of ${known.join(', ')}`);
}

function requireRestorable(cluster: RacePlan['cluster']): void {
  const { name, topology } = cluster.system;
  if (serviceRoles(topology).length + mockRoles(topology).length === 0)
    throw new UsageError(`system '${name}': races need a role with 'service', as in db: { service: postgres }`);
  if (cluster.compose?.olderData !== undefined)
    throw new UsageError(
      `races rewrite the database, so they need a Compose project with its own data, but ${cluster.compose.olderData}`,
    );
}

function planOf(settings: RaceSettings, names: readonly string[], derived: readonly RaceVerdict[] = []): RacePlan {
  const cluster = clusterFor(settings);
  const { name, topology } = cluster.system;
  const races = derived.length > 0 ? storedRaces(cluster.system, derived) : (racingOf(cluster.system)?.declared ?? []);
  if (races.length === 0)
    throw new UsageError(
      `system '${name}' has no 'races'; derive them with faultline race --record, --har or --from-requests, or list them as in docs/guide/races.md`,
    );
  requireRestorable(cluster);
  for (const race of races) requireRules(race.disable ?? [], `races.${race.name}.disable`);
  const known = races.map((race) => race.name);
  const unknown = names.find((one) => !known.includes(one));
  if (unknown !== undefined) throw unknownName('race', unknown, known);
  const chosen = races.filter((race) => names.length === 0 || names.includes(race.name));
  const { length } = clientNodes(topology, cluster.nodes);
  for (const { instance = 1, place } of chosen.flatMap(({ requests }) => requests))
    if (instance > length)
      throw new UsageError(
        `${place}: expected an instance up to ${length}, the count of '${topology!.clientsUse}', found ${instance}`,
      );
  return { settings, cluster, tasks: chosen.map((race) => ({ race })) };
}
