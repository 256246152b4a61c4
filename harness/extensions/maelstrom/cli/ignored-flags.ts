/** Finds the flags of `maelstrom test` that have no effect on a run. */

import { splitFaults } from '../../../../nemesis/fault-list.ts';
import type { RunRequest } from '../../../config/request.ts';
import { unusedOptions } from '../settings.ts';
import { hasOwnTiming } from './faults.ts';
import { compatibilityFlags, type TestArguments, testFlags } from './flags.ts';

type FlagName = keyof typeof testFlags;
type Ignored = readonly [name: FlagName, why: string];

const repeatable: readonly FlagName[] = ['node', 'nodes', 'nodes-file'];

export function flagWarnings(given: TestArguments, request: RunRequest): string[] {
  const unused: Ignored[] = unusedOptions(request.workload, Number(request.options.latency ?? 0));
  for (const name of Object.keys(compatibilityFlags) as FlagName[])
    unused.push([name, 'it is accepted only for compatibility']);
  if (given.has('node-count')) for (const name of repeatable) unused.push([name, '--node-count overrides it']);
  if (splitFaults(given.last('nemesis') ?? 'none').every(hasOwnTiming))
    unused.push(['nemesis-interval', 'no fault in --nemesis uses it']);
  const repeated = (Object.keys(testFlags) as FlagName[]).filter(
    (name) => !repeatable.includes(name) && new Set(given.all(name)).size > 1,
  );
  return [
    ...unused.filter(([name]) => given.has(name)).map(([name, why]) => `--${name} is ignored: ${why}`),
    ...repeated.map((name) => `--${name} was given ${given.all(name).length} times; using the last value`),
  ];
}
