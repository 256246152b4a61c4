import { defined } from '../../contract/defined.ts';
import type { OptionDeclaration } from '../../contract/options.ts';

type Declarations = Readonly<Record<string, OptionDeclaration>>;
type RawOptions = Readonly<Record<string, string>>;

/** @throws TypeError that lists the valid options */
export function requireKnown(given: RawOptions, declarations: Declarations): void {
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(declarations, name))
      throw new TypeError(`unknown option "${name}"; expected one of ${Object.keys(declarations).join(', ')}`);
  }
}

/** The option's value, or its default. @throws TypeError */
export function wholeNumber(name: string, given: RawOptions, declarations: Declarations): number {
  const text = given[name] ?? defined(declarations[name], 'only declared options are read').default;
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new TypeError(`${name} must be a whole number of at least 1, not "${text}"`);
  return Number(text);
}

/** The option's value, which must be one of `values`, or its default. @throws TypeError */
export function oneOf<Value extends string>(
  name: string,
  given: RawOptions,
  { values, default: fallback }: { readonly default: string; readonly values: readonly Value[] },
): Value {
  const text = given[name] ?? fallback;
  const value = values.find((allowed) => allowed === text);
  if (value === undefined) throw new TypeError(`${name} must be one of ${values.join(', ')}, not "${text}"`);
  return value;
}
