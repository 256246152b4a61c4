/** Gives each process its own copy of the undici inside Node, and so its own connection pool and timers. */
import process from 'node:process';
import { compileFunction } from 'node:vm';
import { defineProcessGlobal } from '../globals.ts';
import { callingLine } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { isLoopback } from './addresses.ts';
import { binding } from './bindings.ts';
import { currentHost } from './host.ts';

type Undici = Record<string, unknown> & { fetch: typeof fetch };

const source = 'internal/deps/undici/undici';
const classes = ['Request', 'Response', 'Headers', 'FormData', 'WebSocket', 'EventSource', 'CloseEvent'];
/** All copies of undici find the default connection pool under these keys of `globalThis`. */
const dispatcherKeys = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
let evaluate: ReturnType<typeof compileFunction> | undefined;

/** Undici cancels the body of a response that was collected, which would happen at a random moment. */
class InertRegistry {
  register(): void {}

  unregister(): boolean {
    return false;
  }
}

export function patchFetch(): void {
  if (!('fetch' in globalThis)) return;
  // Loads the host's copy now. Inside a simulation, it would bind to that simulation's globals.
  void globalThis.Response;
  // Before Node 22, `MessageEvent` does not come from undici.
  const names = Number.parseInt(process.versions.node, 10) < 22 ? classes : [...classes, 'MessageEvent'];
  for (const name of names) if (name in globalThis) defineProcessGlobal(name, (owner) => owner.local(undiciOf)[name]);
  defineProcessGlobal('FinalizationRegistry', () => InertRegistry);
  defineProcessGlobal(
    'fetch',
    (owner) =>
      function fetch(input: string | URL | Request, init: RequestInit | undefined = undefined) {
        noteCaller(input);
        return owner.local(undiciOf).fetch(input, init);
      },
  );
}

/**
 * Clients may use a copy of undici that was loaded before the simulation, or the host's `fetch`. These then find the
 * pool of the clients' own copy.
 */
export function shareDispatcher(clients: SimulatedProcess): void {
  const { globals } = clients;
  for (const key of dispatcherKeys) {
    const get = (): unknown => clients.local(undiciOf) && globals[key];
    Object.defineProperty(globals, key, { configurable: true, get });
  }
}

function undiciOf({ globals }: SimulatedProcess): Undici {
  for (const key of dispatcherKeys) if (Object.getOwnPropertyDescriptor(globals, key)?.get) delete globals[key];
  evaluate ??= compileFunction(binding<Record<string, string>>('natives')[source]!, ['exports', 'require', 'module'], {
    filename: `node:${source}`,
  });
  const module = { exports: {} };
  evaluate(module.exports, process.getBuiltinModule, module);
  return module.exports as Undici;
}

/** Finding the calling line is slow, so this is done only for a request that may be refused. */
function noteCaller(input: unknown): void {
  const text = typeof input === 'string' || input instanceof URL ? String(input) : (input as Request | null)?.url;
  const [, scheme, name, port = scheme === 'https' ? 443 : 80] =
    /^(https?):\/\/\[?([^/?#]*?)\]?(?::(\d+))?(?:[/?#]|$)/i.exec(text ?? '') ?? [];
  if (name === undefined) return;
  const host = currentHost();
  if (host === undefined || host.network.ports.routedAddress(name) !== undefined) return;
  if (!isLoopback(name) || host.network.ports.owner(Number(port)) === undefined) host.fetchCaller = callingLine();
}
