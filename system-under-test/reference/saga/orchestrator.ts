import { defined } from '../../contract/defined.ts';
import type { NodeId } from '../../contract/world.ts';
import type { TransactionDriver } from '../../kit/coordination/coordinator.ts';
import type { TransactionDriverParts } from '../../kit/coordination/program.ts';
import { homeOf } from '../../kit/node/home.ts';
import type { Request, StepResponse } from './books.ts';
import type { SagaRules } from './rules.ts';
import { type Saga, type SagaOperation, type Task, taskOf } from './saga.ts';

export interface OrchestratorParts extends TransactionDriverParts<SagaRules, SagaOperation, Request, StepResponse> {
  /** Timeout for a step before the pivot. */
  readonly stepTimeoutMs: number;
}

/** Drives the steps of sagas and their compensations. */
export class Orchestrator implements TransactionDriver<Saga, SagaOperation> {
  readonly #parts: OrchestratorParts;

  constructor(parts: OrchestratorParts) {
    this.#parts = parts;
  }

  resume(saga: Saga, isInherited: boolean): () => void {
    const { calls, clock, stepTimeoutMs, rules, reached } = this.#parts;
    if (isInherited) reached('saga-inherited');
    const task = defined(taskOf(saga), 'only a saga with a task left is resumed');
    const propose = (op: 'done' | 'abandon' | 'undone'): void =>
      this.#parts.propose({ op, id: saga.id, step: task.step });
    // Every retry produces another response and thus another proposal, until one is committed.
    const end = calls.repeat(...this.#requestOf(saga, task), (response) =>
      propose(response === 'refused' ? 'abandon' : response),
    );
    if (task.kind === 'undo' && !rules.awaitsCompensation()) propose('undone');
    if (task.kind === 'undo' || task.step >= saga.pivot) return end;
    const onTimeout = (): void => {
      reached('step-given-up');
      propose('abandon');
      timer = clock.after(stepTimeoutMs, onTimeout);
    };
    let timer = clock.after(stepTimeoutMs, onTimeout);
    return () => {
      end();
      timer.cancel();
    };
  }

  preview(saga: Saga): void {
    const { calls, rules } = this.#parts;
    const task = taskOf(saga);
    if (task !== undefined && (task.kind === 'do' ? rules.mayDo(false) : rules.mayUndo(false)))
      calls.send(...this.#requestOf(saga, task));
  }

  #requestOf({ id, steps, pivot }: Saga, { kind, step }: Task): readonly [to: NodeId, request: Request] {
    const [account, amount] = steps[step]!;
    const request = { kind, saga: id, step, account, amount, mayRefuse: step <= pivot };
    return [homeOf(account, this.#parts.members), request];
  }
}
