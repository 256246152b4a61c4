/** The names of the methods of an object. */
export type MethodOf<Target> = {
  [Name in keyof Target]: Target[Name] extends (...args: never) => unknown ? Name : never;
}[keyof Target] &
  string;

export type ArgumentsOf<Method> = Method extends (...args: infer Arguments) => unknown ? Arguments : never;

/** An arbitrary from any fast-check version. Structural, because the classes of two versions are incompatible types. */
interface ArbitraryOf<Value> {
  generate(random: never, biasFactor: never): { readonly value: Value };
}

/** One arbitrary for each argument. */
export type Arbitraries<Arguments> = { readonly [Index in keyof Arguments]: ArbitraryOf<Arguments[Index]> };

/** The methods to call, each with arbitraries for its arguments: `{ get: [key], clear: [] }`. */
export type Operations<Target, Name extends MethodOf<Target>> = {
  readonly [Each in Name]: Arbitraries<ArgumentsOf<Target[Each]>>;
};

/** An object with the same methods, which are called sequentially. */
export type Sequential<Target, Name extends MethodOf<Target>> = {
  readonly [Each in Name]: (...args: ArgumentsOf<Target[Each]>) => unknown;
};

/** Any object, whose methods are called by name. */
export type Callable = Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;
