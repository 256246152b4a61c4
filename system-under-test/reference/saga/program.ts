import { fileURLToPath } from 'node:url';
import { changesIn } from '../../kit/coordination/changes.ts';
import { coordinatedProgram } from '../../kit/coordination/program.ts';
import type { Fields } from '../../kit/node/fields.ts';
import { Books, type Request, type StepResponse } from './books.ts';
import { bugs } from './bugs.ts';
import { milestones } from './milestones.ts';
import { optionDeclarations, parseOptions } from './options.ts';
import { Orchestrator } from './orchestrator.ts';
import { rules, type SagaRules } from './rules.ts';
import { courseOf, type Saga, type SagaOperation } from './saga.ts';

/** Each node has its own accounts and a replica of the saga log. */
export const program = coordinatedProgram<SagaRules, Saga, SagaOperation, Request, StepResponse>({
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  options: optionDeclarations,
  milestones,
  rules,
  bugs,
  retryMs: (given) => parseOptions(given).retryMs,
  participant: (parts, given) => Books.open({ ...parts, credit: parseOptions(given).credit }),
  lifecycle: courseOf,
  driver: (parts, given) => new Orchestrator({ ...parts, stepTimeoutMs: parseOptions(given).stepTimeoutMs }),
  requests: {
    begin: ['start-saga', startIn],
    status: ['saga-status', 'saga'],
    read: ['statement', 'account'],
  },
});

function startIn(fields: Fields): SagaOperation {
  const id = fields.name('saga');
  const steps = changesIn(fields, 'steps');
  const pivot = fields.has('pivot') ? fields.integer('pivot', 0, steps.length) : steps.length;
  return { op: 'start', id, steps, pivot };
}
