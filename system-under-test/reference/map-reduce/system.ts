import type { System } from '../../contract/system.ts';
import { partsOf } from '../../kit/node/parts.ts';
import { consensusHealth } from '../../kit/service/parts.ts';
import { logName } from '../../kit/service/storage.ts';
import { bugs } from './bugs.ts';
import { operations } from './operations.ts';
import { optionDeclarations } from './options.ts';
import { program } from './program.ts';

/** Workers execute each task at least once, and its result counts exactly once. */
export const mapReduce: System = {
  name: 'map-reduce',
  summary: 'a MapReduce word count; a replicated coordinator assigns tasks and reassigns those of lost workers',
  operations,
  options: optionDeclarations,
  bugs: bugs.map(({ description }) => description),
  health: { ...consensusHealth, hasRecovered: ({ role }) => role !== 'recovering' },
  ...partsOf(program, `jobs-${logName}`),
};
