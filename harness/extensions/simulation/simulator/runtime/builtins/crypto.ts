/** Runs the callback forms of `crypto` on the calling thread, and completes them on virtual time. */
import crypto from 'node:crypto';
import { type AnyFunction, patchFunction } from './copies.ts';
import { patchKeyGeneration } from './key-generation.ts';
import { patchRandomizedSchemes } from './randomized-schemes.ts';

const withSyncForm = ['pbkdf2', 'scrypt', 'hkdf', 'argon2', 'checkPrime', 'generatePrime', 'generateKey'];
const withOptionalCallback = ['sign', 'verify', 'diffieHellman', 'encapsulate', 'decapsulate'];

export function patchCrypto(): void {
  patchKeyGeneration();
  patchRandomizedSchemes();
  for (const name of withSyncForm) patchCallbackForm(name, `${name}Sync`);
  for (const name of withOptionalCallback) patchCallbackForm(name, name);
  patchCallbackForm('generateKeyPair', 'generateKeyPairSync', (pair) => Object.values(pair as object));
}

function patchCallbackForm(name: string, syncName: string, resultsOf = (result: unknown) => [result]): void {
  const sync = Reflect.get(crypto, syncName) as AnyFunction;
  patchFunction(crypto, name, (owner, args, real) => {
    const done = args.at(-1);
    if (typeof done !== 'function') return real(...args);
    try {
      const results = resultsOf(sync(...args.slice(0, -1)));
      return owner.request(() => done(null, ...results));
    } catch (error) {
      // Node throws for invalid arguments, and passes the errors of OpenSSL to the callback.
      if (/^ERR_(?!OSSL)/.test((error as NodeJS.ErrnoException).code ?? '')) throw error;
      return owner.request(() => done(error));
    }
  });
}
