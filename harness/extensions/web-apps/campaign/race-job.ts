/** Turns a plan of races into the jobs of a campaign or of `faultline race`. */

import type { ExtensionJob } from '../../../campaign/planning/job-plan.ts';
import type { CampaignRun } from '../../../campaign/record/record.ts';
import { configArguments } from '../../../config/in-use.ts';
import { withoutSecrets } from '../../../config/secret-options.ts';
import { outcomeOf } from '../../../report/overview/run-dot.ts';
import { defined } from '../../../support/defined.ts';
import { digestOfSource, type RecordingRequest } from '../race/derive/record/source.ts';
import type { RacePlan } from '../race/plan.ts';
import type { Selection } from '../race/session.ts';
import { detailLines } from '../report/text.ts';
import { raceKind } from './race-kind.ts';
import { type RaceResult, type RaceUnit, whyOneCopy } from './race-unit.ts';

export interface RaceJob extends ExtensionJob {
  readonly request: RaceUnit['request'];
}

export function jobOf(races: RacePlan, selection: Selection, recording: RecordingRequest = {}): RaceJob {
  const { system, nodes } = races.cluster;
  const { faults, timeLimitMs, ...settings } = races.settings;
  const { origin, ignore = [], accept = [], accepted = [], acceptAll, disable = [] } = recording;
  const rules = { ignore, accept, accepted, disable, ...(acceptAll && { acceptAll }) };
  const nemesis = faults.join(',') || 'none';
  const request: RaceUnit['request'] = {
    ...settings,
    workload: 'races',
    nemesis,
    seed: 0,
    nodes: nodes.length,
    timeLimit: `${timeLimitMs / 1000}s`,
    ...selection,
    ...(races.audit && { derived: { source: digestOfSource(recording), origin, ...rules } }),
  };
  const { environment } = settings;
  return {
    jobKind: raceKind,
    request,
    system,
    workload: { name: 'races' },
    label: request.race ?? 'recording',
    nemesis,
    environment,
    nodes,
    seed: 0,
    bugs: [],
    isExclusive: whyOneCopy({ environment, system }) !== undefined,
    command: () => commandOf(request),
    entryOf: (result: RaceResult['result']) => entryOf(request, result),
    jsonOf: (result: RaceResult['result']) =>
      result.kind === 'races'
        ? { ...result.record.results[0], system: system.name, nemesis, dir: result.dir }
        : undefined,
  };
}

function entryOf(request: RaceUnit['request'], result: RaceResult['result']): Partial<CampaignRun> {
  const race = defined(request.race, 'a campaign has only listed races');
  if (result.kind !== 'races') return { races: [{ race, verdict: 'undecided', why: '', findings: 0 }] };
  const own = defined(result.record.results[0], 'a race of a campaign has one result');
  return {
    ...outcomeOf(own),
    races: [{ race: own.race, verdict: own.verdict, why: own.why, findings: own.findings.length }],
    explanation: [...detailLines(own), ...result.record.notes],
  };
}

function commandOf(request: RaceUnit['request']): string[] {
  const { race, system, nemesis, environment, preemptions, timeLimit, requestTimeout, options } = request;
  const timeout = requestTimeout === undefined ? [] : ['--request-timeout', requestTimeout];
  const where = ['--system', system, '--environment', environment];
  const search = ['--nemesis', nemesis, '--preemptions', `${preemptions}`, '--time-limit', timeLimit, ...timeout];
  const assignments = Object.entries(withoutSecrets(options)).flatMap((option) => ['--option', option.join('=')]);
  const name = defined(race, 'a campaign has only listed races');
  return ['npx', 'faultline', 'race', name, ...where, ...search, ...assignments, ...configArguments()];
}
