/** The chains of `module.registerHooks` and `module.register`. The hook that was registered last runs first. */
import { codedError } from './thread-cache.ts';

export interface HookContext {
  readonly conditions: readonly string[];
  readonly importAttributes?: { readonly type?: string };
  readonly parentURL?: string | undefined;
  readonly format?: string | undefined;
}

export interface Resolved {
  readonly url: string;
  readonly format?: string | undefined;
  readonly importAttributes?: { readonly type?: string };
}

export interface Loaded {
  readonly format?: string | undefined;
  readonly source?: string | Uint8Array | null;
  readonly responseURL?: string;
}

interface Results {
  resolve: Resolved;
  load: Loaded;
}

type Step<T> = (input: string, context: HookContext) => T;
type Hook = (input: string, context: HookContext, next: Step<unknown>) => unknown;
export type Hooks = { readonly [Name in keyof Results]?: Hook | undefined };

export const textOf = (source: string | Uint8Array): string =>
  typeof source === 'string' ? source : new TextDecoder().decode(source);

export class HookChain {
  #hooks: readonly Hooks[] = [];

  get isEmpty(): boolean {
    return this.#hooks.length === 0;
  }

  add({ resolve, load }: Hooks): Hooks & { deregister(): void } {
    for (const [name, hook] of Object.entries({ resolve, load }))
      if (hook !== undefined && typeof hook !== 'function')
        throw codedError('ERR_INVALID_ARG_TYPE', `expected a function as "hooks.${name}"`, TypeError);
    const deregister = (): void => {
      this.#hooks = this.#hooks.filter((one) => one !== added);
    };
    const added = { resolve, load, deregister };
    this.#hooks = [...this.#hooks, added];
    return added;
  }

  run<Name extends keyof Results>(name: Name, input: string, context: HookContext, last: Step<Results[Name]>) {
    const { result, check } = this.#start(name, input, context, last, (step) => step());
    return check(result, 'ERR_INVALID_RETURN_PROPERTY_VALUE') as Results[Name];
  }

  async runAsync<Name extends keyof Results>(
    name: Name,
    input: string,
    context: HookContext,
    last: Step<Results[Name]>,
  ) {
    const { result, check } = this.#start(name, input, context, last, async (step) => step());
    return check(await result, 'ERR_LOADER_CHAIN_INCOMPLETE') as Results[Name];
  }

  #start(
    name: keyof Results,
    input: string,
    context: HookContext,
    last: Step<unknown>,
    call: (step: () => unknown) => unknown,
  ) {
    const hooks = this.#hooks.flatMap((one) => one[name] ?? []);
    let deepest = hooks.length;
    const stepAt =
      (at: number): Step<unknown> =>
      (passed, changes) => {
        Object.assign(context, changes);
        deepest = Math.min(deepest, at);
        return call(() => (at < 0 ? last(passed, context) : hooks[at]!(passed, context, stepAt(at - 1))));
      };
    const check = (result: unknown, incomplete: string): unknown => {
      const { shortCircuit, url } = Object(result);
      if (deepest === hooks.length - 1 && deepest >= 0 && shortCircuit !== true)
        throw codedError(
          incomplete,
          `expected the "${name}" hook to call the next, or to set "shortCircuit"`,
          TypeError,
        );
      if (name === 'resolve' && typeof url !== 'string')
        throw codedError('ERR_INVALID_RETURN_PROPERTY_VALUE', 'expected a "url" from the "resolve" hook', TypeError);
      return result;
    };
    return { result: stepAt(hooks.length - 1)(input, context), check };
  }
}
