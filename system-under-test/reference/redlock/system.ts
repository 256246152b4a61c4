import type { System } from '../../contract/system.ts';
import { partsOf } from '../../kit/node/parts.ts';
import { bugs, plant } from './bugs.ts';
import { health } from './health.ts';
import { knownLimits } from './limits.ts';
import { operationsUnder } from './operations.ts';
import { optionDeclarations } from './options.ts';
import { program } from './program.ts';
import { rules } from './rules.ts';
import { logName } from './store.ts';

/** The lock from the Redis documentation. Its safety depends on the clients and on the clocks. */
export const redlock: System = {
  name: 'redlock',
  summary:
    'the RedLock distributed lock; clients acquire it on a majority of independent stores, without a fencing token',
  operations: operationsUnder(rules),
  options: optionDeclarations,
  bugs: bugs.map(({ description }) => description),
  knownLimits,
  health,
  leases: { max: '2s' },
  ...partsOf(program, logName),
  configured: (_options, _scope, planted = []) => ({ ...redlock, operations: operationsUnder(plant(planted)) }),
};
