/** The defaults of `https`, `tls` and `net` that a program may change. Each process has its own. */
import https from 'node:https';
import net from 'node:net';
import tls from 'node:tls';
import { copyOf, patchFunction } from '../builtins/copies.ts';
import { currentProcess } from '../current.ts';

const tlsSettings = `DEFAULT_CIPHERS DEFAULT_ECDH_CURVE DEFAULT_MIN_VERSION DEFAULT_MAX_VERSION CLIENT_RENEG_LIMIT
  CLIENT_RENEG_WINDOW checkServerIdentity`.split(/\s+/);

export const httpsModule = (): object => copyWithSettings(https, ['globalAgent']);
export const tlsModule = (): object => copyWithSettings(tls, tlsSettings);

export function patchSettings(): void {
  defineSetting(https, 'globalAgent', () => new https.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }));
  for (const name of tlsSettings) defineSetting(tls, name);
  // These two have no effect, because a name has only one address.
  for (const name of ['AutoSelectFamily', 'AutoSelectFamilyAttemptTimeout'] as const) {
    const get = net[`getDefault${name}`];
    const own = () => ({ value: get() });
    patchFunction(net, `getDefault${name}`, (owner) => owner.local(own).value);
    patchFunction(net, `setDefault${name}`, (owner, [value], set) => {
      const before = get();
      set(value);
      owner.local(own).value = get();
      set(before);
    });
  }
}

function defineSetting(module: object, name: string, create?: () => unknown): void {
  const host = { value: Reflect.get(module, name) as unknown };
  const own = () => ({ value: create?.() ?? host.value });
  const slot = () => currentProcess()?.local(own) ?? host;
  Object.defineProperty(module, name, {
    get: () => slot().value,
    set(value) {
      slot().value = value;
    },
  });
}

/** Node reads the settings from the original module. */
function copyWithSettings(module: object, names: readonly string[]): object {
  const copy = copyOf(module);
  for (const name of names)
    Object.defineProperty(copy, name, { ...Object.getOwnPropertyDescriptor(module, name), configurable: false });
  return copy;
}
