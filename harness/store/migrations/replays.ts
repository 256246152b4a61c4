/** Schedules, and the files that say how to repeat a finding. */
import type { Action } from '../../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { faultKindNamed, kindsOf } from '../../../nemesis/faults/catalogue.ts';
import { progressTestFault } from '../../../nemesis/minority.ts';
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

/** An action did not store its fault. Where that is not the action's basic fault, the request shows which one it was. */
const withFaults = object((schedule) => {
  const { request, progressTest, endedMs } = schedule;
  const names = isObject(request) && typeof request.nemesis === 'string' ? splitFaults(request.nemesis) : [];
  const listed = names.map(faultNameIn).filter((name) => name !== 'none' && name !== 'all');
  const faultOf = (action: Action): string | undefined => {
    if (progressTest === true && action.atMs > Number(endedMs)) return progressTestFault;
    if (action.step !== undefined) return listed.find((name) => name === 'random-walk');
    if (listed.includes(basicFaultOf(action))) return undefined;
    const takes = (name: string): boolean =>
      [...kindsOf(name), ...(faultKindNamed(name)?.steps ?? [])].includes(action.kind);
    return listed.find(takes) ?? listed.find((name) => kindsOf(name).length === 0);
  };
  const withFault = object((action) => {
    const fault = faultOf(action as unknown as Action);
    return fault === undefined ? action : { ...action, fault };
  });
  return fields({ actions: each(withFault) })(schedule);
});

export const scheduleFrom1 = inTurn(
  renamed({ deeds: 'actions', majority: 'progressTest' }),
  withRowSecurity,
  fields({
    request,
    actions: each(fields({ step: fields({ name: text(scenarioName) }), trigger: fields({ fault: nemesis }) })),
  }),
  withFaults,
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
