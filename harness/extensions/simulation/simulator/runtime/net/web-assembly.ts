/**
 * Compiles WebAssembly synchronously in a simulation, and each module once per thread. Every process that uses undici
 * compiles its HTTP parser.
 */
import { types } from 'node:util';
import { currentProcess } from '../current.ts';
import { intercept } from './intercept.ts';

interface Api {
  Module: new (...args: unknown[]) => object;
  Instance: new (module: unknown, imports: unknown) => object;
}

const maxCachedModules = 16;
const cache: { readonly bytes: Buffer; readonly module: object }[] = [];

export function patchWebAssembly(): void {
  const api = Reflect.get(globalThis, 'WebAssembly') as Api | undefined;
  if (api === undefined) return;
  const { Module, Instance } = api;
  const compile = (args: unknown[]): object => {
    const bytes = args[1] === undefined ? bytesOf(args[0]) : undefined;
    if (bytes === undefined) return new Module(...args);
    const known = cache.find((entry) => entry.bytes.equals(bytes));
    if (known !== undefined) return known.module;
    const module = new Module(bytes);
    if (cache.push({ bytes: Buffer.from(bytes), module }) > maxCachedModules) cache.shift();
    return module;
  };
  const instantiate = ([source, imports, options]: unknown[]): object => {
    if (source instanceof Module) return new Instance(source, imports);
    const module = compile([source, options]);
    return { module, instance: new Instance(module, imports) };
  };
  api.Module = new Proxy(Module, {
    construct: (_, args, target) =>
      currentProcess() !== undefined && target === api.Module ? compile(args) : Reflect.construct(Module, args, target),
  });
  for (const [name, run] of Object.entries({ compile, instantiate })) {
    intercept(api, name, async (_, args) => run(args));
    if (`${name}Streaming` in api)
      intercept(api, `${name}Streaming`, async (_, [response, ...rest]) =>
        run([await ((await response) as Response).arrayBuffer(), ...rest]),
      );
  }
}

function bytesOf(source: unknown): Buffer | undefined {
  if (ArrayBuffer.isView(source)) return Buffer.from(source.buffer, source.byteOffset, source.byteLength);
  return types.isArrayBuffer(source) ? Buffer.from(source) : undefined;
}
