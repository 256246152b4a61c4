/** The conditions of a declared invariant: `holds`, `none` and `unique`. */
import { brief, type Json } from '../../../../system-under-test/contract/json.ts';
import { type Compiler, type Context, functionsKey, program } from '../../../../system-under-test/define/compiler.ts';
import type { Field } from '../../../../system-under-test/define/source.ts';
import { missingField, namesIn, type Path } from './field-paths.ts';
import type { DeclaredInvariant } from './fields.ts';

export interface Judgement {
  readonly holds: boolean;
  readonly offending: readonly unknown[];
}

export interface Condition {
  readonly source: string;
  readonly paths: readonly Path[];
  /** `read` is what the query or the request returned. @throws if the condition cannot be evaluated */
  judge(context: Context, read: unknown, isLast: boolean): Promise<Judgement>;
}

/** An evaluation blocks the event loop, and with it the clients. */
const timeoutMs = 5000;

export const listOf = (value: unknown): readonly unknown[] =>
  value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];

export const noneOf = (offending: readonly unknown[]): Judgement => ({ holds: offending.length === 0, offending });

/** A database and an API often disagree on whether an id is a number or a string. */
const keyOf = (value: unknown): string =>
  JSON.stringify(value, (_, part) => {
    if (typeof part === 'number') return String(part);
    const isObject = typeof part === 'object' && part !== null && !Array.isArray(part);
    return isObject ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part;
  });

/** Nor do they agree on the trailing zeros of an amount. */
const looseKeyOf = (value: unknown): string => keyOf(value).replaceAll(/("-?\d+)(?:\.0+|(\.\d*[1-9])0+)"/g, '$1$2"');

const functions = {
  missing(values: unknown, among: unknown): readonly unknown[] {
    const keys = new Set(listOf(among).map(looseKeyOf));
    return listOf(values).filter((value) => !keys.has(looseKeyOf(value)));
  },
};

/** Undefined if the invariant has none. @throws the source's error */
export function compileCondition(
  compiler: Compiler,
  field: Field,
  given: DeclaredInvariant,
  known: readonly string[],
): Condition | undefined {
  const kind = (['holds', 'none', 'unique'] as const).find((name) => given[name] !== undefined);
  if (kind === undefined) return undefined;
  const expression = compiler.source([...field, kind], given[kind]!, known);
  const evaluate = program(expression, timeoutMs);
  const names = namesIn(expression);
  const { paths, freeVariables } = names;
  const definitions = freeVariables.map((name) => [name, program(`$exists($${name})`)] as const);
  return {
    source: `${kind}: ${given[kind]}`,
    paths,
    async judge(context, read, isLast) {
      for (const [name, exists] of definitions)
        if (!(await exists({ [functionsKey]: functions }))) throw new Error(`$${name} is not defined`);
      const missing = missingField(context, names);
      if (missing !== undefined) throw new Error(missing);
      const value = await evaluate({ ...context, [functionsKey]: functions });
      if (kind === 'holds') {
        if (typeof value === 'boolean') return { holds: value, offending: value ? [] : listOf(read) };
        const found =
          value === undefined ? 'no value; to require that nothing matches, use none' : brief(value as Json);
        throw new Error(`expected 'holds' to be true or false, found ${found}`);
      }
      if (typeof value === 'boolean') throw new Error(`expected '${kind}' to find values, found ${value}; use 'holds'`);
      if (kind === 'none') return noneOf(listOf(value));
      const values = listOf(value).filter((one) => one !== null);
      if (isLast && values.length === 0) throw new Error(`${given[kind]} found no values, so nothing was checked`);
      const repeated = [...Map.groupBy(values, keyOf).values()].filter(({ length }) => length > 1);
      const name = paths.at(-1)?.at(-1) ?? 'value';
      return noneOf(
        repeated.map(([one, ...more]) => ({
          ...(typeof one === 'object' ? one : { [name]: one }),
          times: more.length + 1,
        })),
      );
    },
  };
}
