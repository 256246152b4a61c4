import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { casRegister } from '../models/cas-register.ts';
import type { AnyModel, Recorded, Step } from '../models/model.ts';
import { same, show } from '../models/value.ts';
import { describeRecorded } from './guarded-model.ts';

/** Bounds on the sample that is tested. */
const maxOperations = 48;
const maxStates = 48;

/**
 * Verifies a model's `cell` declaration by applying sampled operations to both the model and a real register, in the
 * first reachable states. Describes the first difference, if any.
 */
export function findCellViolation(model: AnyModel, history: History): string | undefined {
  if (model.cell === undefined) return undefined;
  const operations = sample(history).filter(({ f }) => Object.hasOwn(model.cell!, f));
  const states = [model.initial as Value];
  for (const state of states) {
    for (const recorded of operations) {
      const own = applyOperation(model, recorded, state);
      // A malformed operation is reported by the check itself.
      if (own === undefined && cellRefuses(model, recorded)) continue;
      const cell = applyOperation(
        casRegister as unknown as AnyModel,
        { ...recorded, f: model.cell[recorded.f]! },
        state,
      );
      if (own === undefined || cell === undefined || !agree(own, cell)) {
        return `its cell declares "${recorded.f}" as the ${model.cell[recorded.f]} of a register, but it behaves differently in the state ${show(state)}: ${describeRecorded(recorded)}`;
      }
      if (!cell.legal || states.length >= maxStates || states.some((known) => same(known, cell.state as Value)))
        continue;
      states.push(cell.state as Value);
    }
  }
  return undefined;
}

const cellRefuses = (model: AnyModel, recorded: Recorded): boolean =>
  casRegister.understand({ ...recorded, f: model.cell![recorded.f]! }).kind === 'refused';

const agree = (a: Step<unknown>, b: Step<unknown>): boolean =>
  a.legal && b.legal ? same(a.state as Value, b.state as Value) : a.legal === b.legal;

/** Returns `undefined` if the model rejects the operation as malformed. */
function applyOperation(model: AnyModel, recorded: Recorded, state: Value): Step<unknown> | undefined {
  const understood = model.understand(recorded);
  return understood.kind === 'refused' ? undefined : model.step(state, understood.input, understood.seen);
}

/** The first distinct operations that did not fail, in the form passed to a model. */
function sample(history: History): Recorded[] {
  const seen = new Set<string>();
  const found: Recorded[] = [];
  for (let op = 0; op < history.length && found.length < maxOperations; op++) {
    const { f, key, outcome, input, output, result } = history.operation(op);
    const process = history.processName(op);
    if (outcome === 'failed') continue;
    const recorded = { f, outcome, input, output, result, invokedNs: 0, returnedNs: Number.POSITIVE_INFINITY };
    const text = JSON.stringify(recorded);
    if (seen.has(text)) continue;
    seen.add(text);
    found.push({ ...recorded, process, ...(key !== undefined && { key }) });
  }
  return found;
}
