import { targetSets } from '../../nemesis/faults/targets.ts';
import { asList } from '../support/one-or-more.ts';
import type { FaultDefinition } from './fault-definition.ts';

const fields = {
  name: ['string', "the name of the fault, as in 'read-only'"],
  summary: ['string', "a one-line description for faultline list faults, as in 'nodes refuse writes'"],
  inject: ['function', 'a function that injects the fault into a node, as in ({ host, port }) => lock(host, port)'],
  heal: ['function', 'a function that heals the fault, as in ({ host, port }) => unlock(host, port)'],
  holds: [
    'function',
    'a function that checks whether the fault is in effect, as in ({ host, port }) => isLocked(host, port)',
  ],
} as const satisfies Partial<Record<keyof FaultDefinition, readonly [type: string, right: string]>>;

/** Validates at run time, for callers without type checking. @throws TypeError */
export function requireFault(definition: FaultDefinition): void {
  const given = definition as unknown as Readonly<Record<string, unknown>>;
  const fault = typeof given?.name === 'string' ? `defineFault, '${given.name}'` : 'defineFault';
  for (const [field, [type, right]] of Object.entries(fields)) {
    const found: string = typeof given?.[field];
    if (found !== type) throw new TypeError(`${fault}: '${field}' must be ${right}`);
  }
  const { name, strikes = targetSets, holdMs = [1, 1] } = definition;
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw new TypeError(
      `${fault}: 'name' must start with a letter and contain only lower-case letters, digits and hyphens`,
    );
  const named = asList<string>(strikes);
  if (named.length === 0 || named.some((set) => !(targetSets as readonly string[]).includes(set)))
    throw new TypeError(`${fault}: 'strikes' must be one or more of ${targetSets.join(', ')}`);
  const [minMs, maxMs] = holdMs;
  if (!(minMs > 0 && maxMs >= minMs && Number.isFinite(maxMs)))
    throw new TypeError(`${fault}: 'holdMs' must be a range of milliseconds, as in [1500, 4000]`);
}
