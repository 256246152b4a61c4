import { fileURLToPath } from 'node:url';
import { changesIn } from '../../kit/coordination/changes.ts';
import { coordinatedProgram } from '../../kit/coordination/program.ts';
import { Accounts, type BranchResponse, type Request } from './accounts.ts';
import { bugs } from './bugs.ts';
import { TccCoordinator } from './coordinator.ts';
import { milestones } from './milestones.ts';
import { optionDeclarations, parseOptions } from './options.ts';
import { rules, type TccRules } from './rules.ts';
import { course, type TccOperation, type Transaction } from './transaction.ts';

/** Each node has its own accounts and a replica of the transaction log. */
export const program = coordinatedProgram<TccRules, Transaction, TccOperation, Request, BranchResponse>({
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  options: optionDeclarations,
  milestones,
  rules,
  bugs,
  retryMs: (given) => parseOptions(given).retryMs,
  participant: (parts) => Accounts.open(parts),
  lifecycle: () => course,
  driver: (parts, given) => new TccCoordinator({ ...parts, tryTimeoutMs: parseOptions(given).tryTimeoutMs }),
  requests: {
    begin: [
      'tcc',
      (fields) => ({ op: 'begin', id: fields.name('transaction'), branches: changesIn(fields, 'branches', 1) }),
    ],
    status: ['tcc-status', 'transaction'],
    read: ['holdings', 'account'],
  },
});
