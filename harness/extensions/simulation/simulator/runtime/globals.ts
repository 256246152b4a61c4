/**
 * Gives each process its own global variables. All processes run in one JavaScript realm, because objects from Node's
 * modules would fail `instanceof` in another, and because each realm compiles hot code again. A global that a node
 * assigns becomes an accessor, which returns the value of the current process.
 */
import { currentProcess } from './current.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import { isStrictAssignment } from './strict-assignment.ts';

type Create = (process: SimulatedProcess) => unknown;

const hostGlobal = globalThis;
/** The globals that are accessors. */
const virtualized = new Set<PropertyKey>();
/** Marks a global that a process has deleted. */
const deleted = Symbol('deleted');

/** The host's globals before any code of the user ran. Processes inherit only these. */
let builtinNames: ReadonlySet<string>;
const clientsWithOwnGlobals = new WeakSet<SimulatedProcess>();

export const hasOwnGlobals = (process: SimulatedProcess): boolean =>
  process.isNode || clientsWithOwnGlobals.has(process);

/** For clients whose modules are loaded for each seed, as those of a node are. */
export function useOwnGlobals(clients: SimulatedProcess): void {
  clientsWithOwnGlobals.add(clients);
  for (const name of ['globalThis', 'global']) defineIn(clients.globals, name, clients.local(globalObjectOf));
}

/** Gives each process its own initial value of a global, which is created on first use. */
export function defineProcessGlobal(name: string, create: Create): void {
  virtualize(name, create);
}

function virtualize(name: PropertyKey, create?: Create): void {
  if (virtualized.has(name)) return;
  const original = Object.getOwnPropertyDescriptor(hostGlobal, name);
  // Such as the dispatcher of the host's `fetch`. Processes reach it only through their own `globalThis`.
  if (original?.configurable === false) return;
  virtualized.add(name);
  let hostValue = original?.value;
  let getHostValue = original?.get;
  const accessor: PropertyDescriptor = {
    configurable: true,
    enumerable: original?.enumerable ?? false,
    get() {
      const process = currentProcess();
      if (process !== undefined) {
        const { globals } = process;
        if (create !== undefined && !(name in globals)) defineIn(globals, name, create(process));
        if (name in globals) return globals[name] === deleted ? undefined : globals[name];
      }
      if (getHostValue === undefined) return hostValue;
      hostValue = getHostValue.call(hostGlobal);
      getHostValue = undefined;
      // Node's lazy globals replace their own accessor.
      Object.defineProperty(hostGlobal, name, accessor);
      return hostValue;
    },
    set(value: unknown) {
      const process = currentProcess();
      if (process && hasOwnGlobals(process)) process.globals[name] = value;
      else {
        hostValue = value;
        getHostValue = undefined;
      }
    },
  };
  Object.defineProperty(hostGlobal, name, accessor);
}

const defineIn = (globals: object, name: PropertyKey, value: unknown): boolean =>
  Reflect.defineProperty(globals, name, { value, writable: true, configurable: true });

/** The `globalThis` of one process. Symbols are never inherited from the host, since libraries keep state under them. */
function globalObjectOf({ globals }: SimulatedProcess): object {
  const isInherited = (name: PropertyKey): boolean =>
    typeof name === 'string' ? builtinNames.has(name) || name in Object.prototype : name === Symbol.toStringTag;
  const has = (name: PropertyKey): boolean => (name in globals ? globals[name] !== deleted : isInherited(name));
  const get = (name: PropertyKey): unknown =>
    has(name) ? Reflect.get(name in globals ? globals : hostGlobal, name) : undefined;
  const prepare = (name: PropertyKey): true => {
    if (typeof name === 'string') virtualize(name);
    return true;
  };
  return new Proxy(globals, {
    has: (_, name) => has(name),
    get: (_, name) => get(name),
    set: (_, name, value) => prepare(name) && Reflect.set(globals, name, value),
    defineProperty: (_, name, descriptor) => {
      if (!(name in globals) && has(name)) defineIn(globals, name, undefined);
      return prepare(name) && Reflect.defineProperty(globals, name, descriptor);
    },
    deleteProperty: (_, name) => prepare(name) && defineIn(globals, name, deleted),
    ownKeys: () => [...new Set([...Object.getOwnPropertyNames(hostGlobal), ...Reflect.ownKeys(globals)])].filter(has),
    getOwnPropertyDescriptor(_, name) {
      if (!has(name)) return undefined;
      if (name in globals) return Reflect.getOwnPropertyDescriptor(globals, name);
      const { enumerable } = Reflect.getOwnPropertyDescriptor(hostGlobal, name) ?? {};
      return enumerable === undefined
        ? undefined
        : { value: get(name), writable: true, configurable: true, enumerable };
    },
  });
}

/** Client code that is loaded once per thread keeps the host's globals. Only the connections of `fetch` are its own. */
function clientsGlobalObjectOf({ globals }: SimulatedProcess): object {
  const holder = (name: PropertyKey): object =>
    typeof name === 'symbol' && name.description?.startsWith('undici.') ? globals : hostGlobal;
  return new Proxy(globals, {
    has: (_, name) => name in holder(name),
    get: (_, name) => Reflect.get(holder(name), name),
    set: (_, name, value) => Reflect.set(holder(name), name, value),
    defineProperty: (_, name, descriptor) =>
      Reflect.defineProperty(holder(name), name, descriptor) &&
      // A proxy must have every property that it reports as not configurable.
      (descriptor.configurable !== false || Reflect.defineProperty(globals, name, descriptor)),
    deleteProperty: (_, name) => Reflect.deleteProperty(holder(name), name),
  });
}

export function patchGlobals(): void {
  builtinNames = new Set(Object.getOwnPropertyNames(hostGlobal));
  for (const name of ['globalThis', 'global'])
    defineProcessGlobal(name, (process) => process.local(process.isNode ? globalObjectOf : clientsGlobalObjectOf));
  for (const name of ['process', 'console']) virtualize(name);
  // An assignment to an undeclared variable reaches the prototype of the global object.
  const undeclared: ProxyHandler<object> = {
    set(prototype, name, value, receiver) {
      const process = currentProcess();
      if (!process || !hasOwnGlobals(process) || receiver !== hostGlobal)
        return Reflect.set(prototype, name, value, receiver);
      if (typeof name === 'string' && isStrictAssignment(name, undeclared.set!)) {
        const error = new ReferenceError(`${name} is not defined`);
        Error.captureStackTrace(error, undeclared.set);
        throw error;
      }
      virtualize(name);
      return Reflect.set(process.globals, name, value);
    },
  };
  Object.setPrototypeOf(hostGlobal, new Proxy(Object.getPrototypeOf(hostGlobal), undeclared));
}
