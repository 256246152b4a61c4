import type { Json } from '../../contract/json.ts';
import type { NodeId } from '../../contract/world.ts';
import type { ApplicationContext, StateMachine } from '../../kit/service/application.ts';
import { type Command, ok, type Position } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import { applyToPlan, initialPlan, type Plan, type PlanOperation } from './plan.ts';
import type { BalancerRules } from './rules.ts';

interface Snapshot extends LogState {
  readonly plan: Plan;
}

export interface PlanMachineParts {
  readonly members: readonly NodeId[];
  readonly mayEject: BalancerRules['mayEject'];
  readonly answered: ApplicationContext<PlanOperation>['answered'];
  /** Called whenever a new plan is committed. */
  readonly decided: () => void;
}

/** The plan as of this node's last applied log entry. Balancers may be ahead of it or behind it. */
export class PlanMachine extends LoggedMachine implements StateMachine<PlanOperation> {
  readonly #parts: PlanMachineParts;
  #plan = initialPlan;

  constructor(parts: PlanMachineParts) {
    super();
    this.#parts = parts;
  }

  get latest(): Plan {
    return this.#plan;
  }

  read(): Json {
    return { ...this.#plan };
  }

  apply({ index }: Position, { origin, operation }: Command<PlanOperation>): void {
    this.advance(index);
    this.note(operation);
    const before = this.#plan;
    this.#plan = applyToPlan(before, operation, this.#parts);
    if (this.#plan !== before) this.#parts.decided();
    if (origin !== undefined) this.#parts.answered(origin, ok({ ...this.#plan }));
  }

  snapshot(): Snapshot {
    return { applied: this.applied, digest: this.digest, plan: this.#plan };
  }

  restore({ applied, digest, plan }: Snapshot): void {
    this.resume({ applied, digest });
    this.#plan = plan;
  }
}
