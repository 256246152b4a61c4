import { expect, test } from 'vitest';
import { parseCampaign } from '../../../../../harness/campaign/planning/campaign-file.ts';
import { registerSystem } from '../../../../../harness/config/in-use.ts';
import { Slots } from '../../../../../harness/extensions/fleets/slots.ts';
import { racesOf } from '../../../../../harness/extensions/web-apps/campaign/campaign-entry.ts';
import { jobOf } from '../../../../../harness/extensions/web-apps/campaign/race-job.ts';
import { raceRequestOf } from '../../../../../harness/extensions/web-apps/campaign/race-unit.ts';
import { planRaces, raceDefaults } from '../../../../../harness/extensions/web-apps/race/plan.ts';
import { groups, systemOf } from '../race/suite/suite.ts';

const system = registerSystem(systemOf(groups['postgres-isolation']!));
const jobsIn = (text: string) => racesOf(parseCampaign(text, 'nightly.yaml')[0]!, { system });

test('a job does not contain its recorded command, and selects no other one', () => {
  const recording = { record: 'TOKEN=hunter2 npm test' };
  const plan = planRaces({ ...raceDefaults, system, options: {}, reduces: true, strict: false, recording }, []);
  const { request } = jobOf(plan, {}, recording);
  expect(JSON.stringify(request)).not.toMatch(/hunter2|npm/);
  expect(planRaces(raceRequestOf(request, recording), []).settings).toEqual(plan.settings);
  for (const own of [{}, { record: 'npm test' }]) expect(() => raceRequestOf(request, own)).toThrow('same --record');
});

test('a campaign has a job for each race and nemesis, and refuses the fields of runs', () => {
  const jobs = jobsIn('{ races: [G0, P4], nemeses: [none, kill] }');
  expect(jobs.map(({ request }) => `${request.race} ${request.nemesis}`).join()).toBe(
    'G0 none,P4 none,G0 kill,P4 kill',
  );
  expect(() => jobsIn('{ races: all, rate: 5 }')).toThrow("'rate' does not apply to 'races'");
  expect(() => jobsIn('preemptions: 1')).toThrow("needs 'races'");
  expect(() => jobsIn('races: G9')).toThrow('unknown race');
});

test('by default, a worker executes one race at a time', () => {
  const unit = { kind: 'race', request: jobsIn('races: G0')[0]!.request, place: 0 } as const;
  const slots = new Slots(4, () => 4);
  expect([slots.acquire(unit), slots.acquire(unit), slots.room]).toEqual([expect.any(Promise), undefined, 0]);
  slots.release(unit);
  expect(slots.acquire(unit)).toBeDefined();
});
