/** Building blocks for converting JSON that is not validated yet. Each leaves a value of an unexpected type as it is. */

export type Stored = Readonly<Record<string, unknown>>;
export type Convert = (value: unknown) => unknown;

export const isObject = (value: unknown): value is Stored =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const objectsIn = (value: unknown): Stored[] => (Array.isArray(value) ? value.filter(isObject) : []);

export const object =
  (convert: (stored: Stored) => unknown): Convert =>
  (value) =>
    isObject(value) ? convert(value) : value;

export const text =
  (convert: (stored: string) => string): Convert =>
  (value) =>
    typeof value === 'string' ? convert(value) : value;

export const each =
  (convert: Convert): Convert =>
  (value) =>
    Array.isArray(value) ? value.map((item) => convert(item)) : value;

export const inTurn =
  (...converts: readonly Convert[]): Convert =>
  (value) =>
    converts.reduce((converted, convert) => convert(converted), value);

/** Converts those of the named fields that are present. */
export const fields = (converts: Readonly<Record<string, Convert>>): Convert =>
  object((stored) => {
    const present = Object.entries(converts).filter(([name]) => stored[name] !== undefined);
    return { ...stored, ...Object.fromEntries(present.map(([name, convert]) => [name, convert(stored[name])])) };
  });

export const keys = (rename: (name: string) => string): Convert =>
  object((stored) => Object.fromEntries(Object.entries(stored).map(([name, value]) => [rename(name), value])));

export const values = (convert: Convert): Convert =>
  object((stored) => Object.fromEntries(Object.entries(stored).map(([name, value]) => [name, convert(value)])));

/** Looks up the new name. Any other name stays. */
export const renaming =
  (names: Readonly<Record<string, string>>) =>
  (name: string): string =>
    (Object.hasOwn(names, name) ? names[name] : undefined) ?? name;

export const renamed = (names: Readonly<Record<string, string>>): Convert => keys(renaming(names));

export const defaults = (missing: Stored): Convert => object((stored) => ({ ...missing, ...stored }));
