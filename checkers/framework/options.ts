/** What an option accepts. */
export interface OptionType {
  /** For the error: `a number`. */
  readonly expected: string;
  readonly accepts: (value: unknown) => boolean;
}

export const finiteNumber: OptionType = { expected: 'a finite number', accepts: Number.isFinite };
export const flag: OptionType = { expected: 'true or false', accepts: (value) => typeof value === 'boolean' };
export const jsonValue: OptionType = { expected: 'a JSON value', accepts: isJson };
export const jsonList: OptionType = {
  expected: 'a list of JSON values',
  accepts: (value) => Array.isArray(value) && isJson(value),
};

export const oneOf = (names: readonly string[]): OptionType => ({
  expected: names.map((name) => JSON.stringify(name)).join(' or '),
  accepts: (value) => names.includes(value as string),
});

/**
 * Validates the options of an exported function, which JavaScript callers pass unchecked. An undefined option is absent.
 *
 * @throws TypeError for an unknown or ill-typed option, whose default would otherwise decide the verdict
 */
export function checkOptions<Options extends object>(
  owner: string,
  options: Options,
  types: { readonly [Name in keyof Options]-?: OptionType },
): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new TypeError(`${owner}: expected an object of options, got ${describe(options)}`);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!Object.hasOwn(types, name)) {
      const known = Object.keys(types).join(', ') || 'none';
      throw new TypeError(`${owner}: unknown option ${JSON.stringify(name)}; its options are: ${known}`);
    }
    const { expected, accepts } = types[name as keyof Options];
    if (!accepts(value)) throw new TypeError(`${owner}: expected ${expected} as "${name}", got ${describe(value)}`);
  }
}

/** For a function without options, which declares its parameters as `...none: []`. @throws TypeError */
export const checkNoOptions = (owner: string, [options = {}]: readonly object[]): void =>
  checkOptions(owner, options, {});

/** Returns the spec of such a checker. @throws TypeError */
export function withoutOptions<Spec extends { readonly name: string }>(spec: Spec, none: readonly object[]): Spec {
  checkNoOptions(spec.name, none);
  return spec;
}

function isJson(value: unknown): boolean {
  if (typeof value !== 'object') return ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);
  if (value === null) return true;
  const isPlain = Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
  return isPlain && Object.values(value).every(isJson);
}

function describe(value: unknown): string {
  if (isJson(value)) return JSON.stringify(value).slice(0, 80);
  return typeof value === 'number' ? String(value) : Object.prototype.toString.call(value).slice(8, -1);
}
