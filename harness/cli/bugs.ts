import { systems } from '../../system-under-test/catalogue.ts';
import type { PlantedBug } from '../../system-under-test/contract/planted-bug.ts';
import { defaults } from '../run/plan.ts';
import { unknownName } from '../support/errors.ts';
import { shellCommand } from '../support/format.ts';
import { requestForBug } from './bug-request.ts';
import { columns } from './columns.ts';
import type { Listing } from './lists.ts';

/** Lists the named planted bugs and those of the named systems, or all, each with a command that catches it. */
export function listBugs(names: readonly string[], only: string | undefined): Listing {
  if (only !== undefined && systems[only] === undefined) throw unknownName('system', only, Object.keys(systems));
  const all = Object.values(systems)
    .filter(({ name }) => only === undefined || name === only)
    .flatMap((system) => system.bugs.map((bug) => ({ system: system.name, ...bug })));
  const known = [...new Set([...(only === undefined ? Object.keys(systems) : [only]), ...all.map(({ name }) => name)])];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw unknownName('bug', unknown, known);
  const selected = all.filter(
    ({ name, system }) => names.length === 0 || names.includes(name) || names.includes(system),
  );
  return { data: selected, formatted: selected.map(formatBug).join('\n') };
}

/** Omits options that have their default value. */
export function commandCatching(system: string, bug: PlantedBug, workload?: string, requestTimeout?: string): string {
  const { workload: defaultWorkload, nemesis, nodes, timeLimit, options } = requestForBug(system, bug);
  return [
    `npx faultline run --system ${system} --workload ${workload ?? defaultWorkload} --nemesis ${nemesis}`,
    ...(nodes === defaults.nodes ? [] : [`--nodes ${nodes}`]),
    ...(timeLimit === defaults.timeLimit ? [] : [`--time-limit ${timeLimit}`]),
    ...Object.entries(options).map(([name, value]) => `--option ${name}=${value}`),
    ...(requestTimeout === undefined ? [] : [shellCommand(['--request-timeout', requestTimeout])]),
    `--bug ${bug.name}`,
  ].join(' ');
}

const formatBug = (bug: PlantedBug & { system: string }): string =>
  `${bug.name}
${columns([
  ['  what is wrong ', bug.defect],
  ['  what happens', bug.story],
  ['  replaces', bug.replaces],
  ['  inspired by', bug.inspiredBy],
  ['  caught by', bug.caughtBy.checker],
])}  try             ${commandCatching(bug.system, bug)}
`;
