/**
 * Parses `--nemesis`: `none`, `all`, or a list of faults such as `partition,clock`, each with an optional variant:
 * `partition:bridge`, `kill:all`, `pause:leader`, `clock:drift`, `link:loss`, `disk:torn`. Faults that target whole
 * nodes also accept a role, as in `kill:metadata`; a variant with the same name takes precedence. A duration may follow:
 * `pause:leader=10s`, `all=5s..20s`. So may a log line to wait for: `pause=3s@/sending snapshot/`. Scenarios and faults from
 * the user's config are named like any other fault, and are never part of `all`.
 */

import type { CapabilityName } from './actions/definition.ts';
import type { Cluster } from './cluster.ts';
import type { Fault } from './fault.ts';
import { splitDuration, withDuration } from './fault-length.ts';
import { compilePattern, splitFaults, splitTrigger, walkName } from './fault-list.ts';
import { faultKindNamed, faultKinds, mixedKinds } from './faults/catalogue.ts';
import type { FaultFactory, FaultSettings } from './faults/kind.ts';
import { withNeedOfLeader } from './faults/leader-variant.ts';
import { shapeNames, shapes } from './faults/partition-shapes.ts';
import { aimOfTrigger } from './faults/trigger-aim.ts';
import { scenarios } from './scenarios/catalogue.ts';
import { faultOf, type Scenario } from './scenarios/scenario.ts';
import { randomWalk, walkFactory, walkSummary } from './walk/random-walk.ts';
import { problemOfVariant } from './walk/recipe-rounds.ts';
import { walkVariantIn } from './walk/variant.ts';

export type Nemesis =
  | { readonly kind: 'faults'; readonly faults: readonly Fault[] }
  /** Every fault that turns out to be possible. */
  | { readonly kind: 'all'; readonly faults: readonly Fault[] }
  | { readonly kind: 'unknown'; readonly why: string };

export type Choice =
  | {
      readonly kind: 'chosen';
      readonly faults: readonly Fault[];
      readonly leftOut: readonly { readonly name: string; readonly why: string }[];
    }
  | { readonly kind: 'impossible'; readonly why: string };

/** A fault defined in the user's config. */
export interface OwnFault extends FaultFactory {
  readonly summary: string;
}

let ownFaults: readonly OwnFault[] = [];

/** Whether a fault of this name can only come from a config. */
export const isOwnFault = (name: string): boolean =>
  ownFaults.some((fault) => fault.name === name) || !builtInNames.includes(name);

const scenarioNamed = (name: string): Scenario | undefined => scenarios.find((known) => known.name === name);

/** Whether this is the name of a scenario that uses the capability. */
export const scenarioNeeds = (name: string, capability: CapabilityName): boolean =>
  scenarioNamed(name)?.needs.includes(capability) ?? false;

/** The fault's name, and those of the faults that it combines. */
export function withParts(name: string): string[] {
  const { combines = [] } = faultKindNamed(name) ?? scenarioNamed(name) ?? {};
  return [name, ...combines];
}

const factoryOf = (name: string): FaultFactory | undefined => {
  const own = ownFaults.find((known) => known.name === name);
  if (own !== undefined) return own;
  const scenario = scenarioNamed(name);
  if (scenario !== undefined)
    return {
      name,
      variants: [],
      hasOwnTarget: true,
      make: (_, { failoverMs }) => faultOf(scenario, failoverMs),
    };
  return name === walkName ? walkFactory : faultKindNamed(name);
};

export const defaultFaultSettings: FaultSettings = { leaseMs: 1000 };

type Summary = readonly [name: string, summary: string];
const summaries = faultKinds.map(({ name, make }): Summary => [name, make(undefined, defaultFaultSettings).summary]);
summaries.push([walkName, walkSummary]);

/** The name and summary of every fault. A summary lists the variants. Faults from the config come last. */
export const faultSummaries: readonly Summary[] = summaries;

export const scenarioSummaries: readonly (readonly [name: string, summary: string])[] = scenarios.map(
  ({ name, summary }) => [name, summary],
);

const builtInNames: readonly string[] = [
  'none',
  'all',
  ...faultKinds.map(({ name }) => name),
  walkName,
  ...scenarioSummaries.map(([name]) => name),
];
const names = [...builtInNames];

/** The names for `--nemesis`, without variants. */
export const nemesisNames: readonly string[] = names;

/** Registers the config's faults in this process, replacing any registered earlier. */
export function registerOwnFaults(faults: readonly OwnFault[]): void {
  summaries.splice(summaries.length - ownFaults.length, ownFaults.length, ...faults.map(summaryOf));
  names.splice(names.length - ownFaults.length, ownFaults.length, ...faults.map(({ name }) => name));
  ownFaults = faults;
}

const summaryOf = ({ name, summary }: OwnFault): Summary => [name, `${summary} (from your config; not part of all)`];

export const partitionShapes: readonly { readonly name: string; readonly summary: string }[] = shapeNames.map(
  (name) => ({
    name,
    summary: shapes[name].summary,
  }),
);

/** Needs no cluster, so that a typo is reported before anything starts. */
export function parseNemesis(text: string, settings: FaultSettings = defaultFaultSettings): Nemesis {
  const names = [...new Set(splitFaults(text).map((name) => name.trim()))].filter((name) => name !== '');
  if (names.length === 0) return { kind: 'unknown', why: `no fault given; ${expectedNames()}` };
  if (names.length === 1 && names[0] === 'none') return { kind: 'faults', faults: [] };
  const faults: Fault[] = [];
  for (const text of names) {
    const { name, length } = splitDuration(text);
    const { pattern } = splitTrigger(text);
    const problem = pattern === undefined ? undefined : problemOfTrigger(name, pattern);
    if (problem !== undefined) return { kind: 'unknown', why: problem };
    if (names.length === 1 && name === 'all') {
      const all = mixedKinds(settings)
        .map(({ make }) => make(undefined, settings))
        .map((fault) => (length === undefined ? fault : withDuration(fault, length)));
      if (all.every((fault) => fault !== undefined)) return { kind: 'all', faults: all };
      return { kind: 'unknown', why: invalidDuration(name, length) };
    }
    const [kind = '', ...args] = name.split(':');
    const factory = factoryOf(kind);
    if (factory === undefined) return { kind: 'unknown', why: `unknown fault "${name}"; ${expectedNames()}` };
    const made = makeFault(factory, args, settings);
    if (made === undefined) return { kind: 'unknown', why: invalidArguments(kind, args, factory, settings) };
    const fault = withNeedOfLeader(made, args, settings);
    if (faults.some((fault) => fault.name === kind))
      return {
        kind: 'unknown',
        why: `the fault ${kind} is listed twice: list it once, with one variant, or without a variant to get its default ones`,
      };
    const lasting = length === undefined ? fault : withDuration(fault, length);
    if (lasting === undefined) return { kind: 'unknown', why: invalidDuration(name, length) };
    if (pattern !== undefined && fault.timing.exclusive && names.length > 1)
      return { kind: 'unknown', why: `${kind} must not overlap with other faults: with a trigger, list it alone` };
    faults.push(
      pattern === undefined
        ? lasting
        : { ...lasting, trigger: { pattern, aim: aimOfTrigger(factory, args, settings) } },
    );
  }
  return withWalk(faults, names, settings);
}

/**
 * The walk takes over the built-in faults that are listed without a variant, a duration or a trigger. The variants of
 * `disk` that damage files are faults of their own.
 */
function withWalk(faults: readonly Fault[], specs: readonly string[], settings: FaultSettings): Nemesis {
  const at = faults.findIndex(({ name }) => name === walkName);
  const spec = specs[at];
  if (spec === undefined) return { kind: 'faults', faults };
  if (/[=@]/.test(spec)) return { kind: 'unknown', why: `${walkName} takes no duration or trigger` };
  const isPlain = ({ name, damage }: Fault): boolean => specs.includes(name) || specs.includes(`${name}:${damage}`);
  const plain = faults.filter((fault, index) => index !== at && isPlain(fault) && !isOwnFault(fault.name));
  const variant = walkVariantIn(spec.split(':').slice(1));
  const walk = randomWalk(variant, plain, settings);
  const problem = variant && problemOfVariant(variant, walk.drives ?? []);
  if (problem !== undefined) return { kind: 'unknown', why: `${walkName}: ${problem}` };
  if (walk.drives?.length) return { kind: 'faults', faults: faults.with(at, walk) };
  return {
    kind: 'unknown',
    why: `${walkName} needs the faults that it may use, as in ${walkName},partition,kill,pause`,
  };
}

function problemOfTrigger(name: string, pattern: string): string | undefined {
  if (['all', 'none', ''].includes(name)) return `a trigger belongs to one fault, as in pause@/sending snapshot/`;
  const compiled = compilePattern(pattern);
  return typeof compiled === 'string' ? `invalid trigger "@${pattern}" for ${name}: ${compiled}` : undefined;
}

function makeFault(factory: FaultFactory, args: readonly string[], settings: FaultSettings): Fault | undefined {
  const { roles = [], nodes = [], groups = {} } = settings;
  const [first] = args;
  if (first === undefined || (args.length === 1 && factory.variants.includes(first)))
    return factory.make(first, settings);
  const parsed = factory.syntax?.parse(args, groups);
  if (parsed !== undefined) return parsed;
  return args.length === 1 && [...roles, ...nodes].includes(first) ? factory.atRole?.(first) : undefined;
}

function invalidArguments(
  kind: string,
  args: readonly string[],
  { variants, atRole, syntax }: FaultFactory,
  { roles = [], nodes, groups }: FaultSettings,
): string {
  const parts = [
    `the fault ${kind} has no variant "${args.join(':')}"`,
    `its variants: ${variants.join(', ') || 'none'}`,
  ];
  if (atRole !== undefined) parts.push(`roles of this system: ${roles.join(', ') || 'none'}`);
  if (syntax !== undefined && groups !== undefined)
    parts.push(
      kind === walkName
        ? syntax.examples
        : `${syntax.examples}, where A and B are among ${Object.keys(groups).join(', ')}`,
    );
  else if (atRole !== undefined && nodes !== undefined) parts.push(`nodes: ${nodes.join(', ')}`);
  return parts.join('; ');
}

/** Selects the faults that this cluster supports. A fault requested by name must be supported; `all` skips the others. */
export function choose(nemesis: Exclude<Nemesis, { kind: 'unknown' }>, cluster: Cluster): Choice {
  const checked = nemesis.faults.map((fault) => ({ fault, possible: fault.possible(cluster) }));
  const leftOut = checked.flatMap(({ fault, possible }) =>
    possible === true ? [] : [{ name: fault.name, why: possible }],
  );
  const faults = checked.flatMap(({ fault, possible }) => (possible === true ? [fault] : []));
  if (leftOut.length > 0 && nemesis.kind === 'faults')
    return { kind: 'impossible', why: leftOut.map(({ name, why }) => `${name}: ${why}`).join('; ') };
  if (faults.length === 0 && nemesis.kind === 'all')
    return { kind: 'impossible', why: 'this cluster supports no fault' };
  return { kind: 'chosen', faults, leftOut };
}

const invalidDuration = (name: string, length = ''): string =>
  `invalid duration "${length}" for ${name}: expected ${name}=10s, a range such as ${name}=5s..20s, or ${name}=10s+30s for a 30 s gap after each fault`;

const expectedNames = (): string =>
  `expected none, all, or a list of ${[...faultKinds, ...ownFaults].map(({ name }) => name).join(', ')}`;
