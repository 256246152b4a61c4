// As in newer-apis.d.ts. Only a module can add to another module that is declared with `export =`.
export {};

declare module 'module' {
  type ResolveStep = (specifier: string, context: object) => { url: string; shortCircuit?: boolean };
  interface Hooks {
    resolve(specifier: string, context: object, next: ResolveStep): ReturnType<ResolveStep>;
  }
  const enableCompileCache: ((directory: string) => unknown) | undefined;
  const flushCompileCache: (() => void) | undefined;
  const registerHooks: ((hooks: Hooks) => { deregister(): void }) | undefined;
}
