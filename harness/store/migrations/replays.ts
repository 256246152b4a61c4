/** Schedules, and the files that say how to repeat a finding. */
import { each, fields, inTurn, isObject, keys, object, renamed, type Stored, text } from './convert.ts';
import {
  doubts,
  isReferenceSystem,
  nemesis,
  nemesisText,
  optionName,
  phaseName,
  request,
  scenarioName,
} from './old-names.ts';

/** Simulations with database servers first ran without row-level security, and later recorded that they applied it. */
const withRowSecurity = object(({ appliesRowSecurity, ...schedule }) =>
  schedule.servers !== undefined && !appliesRowSecurity ? { ...schedule, bypassesRowSecurity: true } : schedule,
);

export const scheduleFrom1 = inTurn(
  renamed({ deeds: 'actions', majority: 'progressTest' }),
  withRowSecurity,
  fields({
    request,
    actions: each(fields({ step: fields({ name: text(scenarioName) }), trigger: fields({ fault: nemesis }) })),
  }),
);

export const reproductionFrom1 = fields({
  cause: fields({ needs: each(fields({ fault: nemesis })), absent: each(nemesis), excludable: each(nemesis) }),
});

export const recipeFrom1 = fields({
  request,
  rate: fields({ hits: keys((name) => name.replace(/(?<=^(fault|step) ).+/, nemesisText)) }),
});

const baseline = fields({ successes: keys(phaseName), absentFaults: each(nemesis), doubts });

/** The fields that a replay and a recipe have in common. */
const keptTest = object((test) => {
  const { request: stored } = isObject(test.schedule) ? test.schedule : test;
  const isReference = isObject(stored) && isReferenceSystem(stored.system);
  return fields({ checked: baseline, ...(isReference && { requiredOptions: each(text(optionName)) }) })(test);
});

const keptSchedule = (schedule: Stored): unknown =>
  schedule.version === 1 ? scheduleFrom1({ ...schedule, version: 2 }) : schedule;

export const keptFrom2 = fields({
  needs: each(nemesis),
  replay: inTurn(keptTest, fields({ schedule: object(keptSchedule) })),
  recipe: inTurn(keptTest, recipeFrom1),
});
