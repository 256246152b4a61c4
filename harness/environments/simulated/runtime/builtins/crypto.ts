/** Runs the callback forms of `crypto` on the calling thread, and completes them on virtual time. */
import crypto, { type KeyObject } from 'node:crypto';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type AnyFunction, patchFunction } from './copies.ts';
import { fillRandomly } from './randomness.ts';

const withSyncForm = ['pbkdf2', 'scrypt', 'hkdf', 'argon2', 'checkPrime', 'generatePrime', 'generateKey'];
const withOptionalCallback = ['sign', 'verify', 'diffieHellman', 'encapsulate', 'decapsulate'];
/** The PKCS #8 encodings of these private keys are a prefix and any 32 bytes (RFC 8410). */
const keyPrefixes: Record<string, string> = {
  ed25519: '302e020100300506032b657004220420',
  x25519: '302e020100300506032b656e04220420',
};

interface KeyEncodings {
  readonly publicKeyEncoding?: crypto.KeyExportOptions<'der'>;
  readonly privateKeyEncoding?: crypto.KeyExportOptions<'der'>;
}

export function patchCrypto(): void {
  patchFunction(crypto, 'generateKeySync', (owner, args, real) =>
    crypto.createSecretKey(fillRandomly(owner, (real(...args) as KeyObject).export())),
  );
  patchFunction(crypto, 'generateKeyPairSync', (owner, args, real) => {
    const prefix = keyPrefixes[args[0] as string];
    return prefix === undefined ? real(...args) : seededKeyPair(owner, prefix, args[1] as KeyEncodings | undefined);
  });
  for (const name of withSyncForm) patchCallbackForm(name, `${name}Sync`);
  for (const name of withOptionalCallback) patchCallbackForm(name, name);
  patchCallbackForm('generateKeyPair', 'generateKeyPairSync', (pair) => Object.values(pair as object));
}

function seededKeyPair(owner: SimulatedProcess, prefix: string, encodings: KeyEncodings = {}): object {
  const key = Buffer.concat([Buffer.from(prefix, 'hex'), fillRandomly(owner, Buffer.alloc(32))]);
  const privateKey = crypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  const publicKey = crypto.createPublicKey(privateKey);
  const { publicKeyEncoding, privateKeyEncoding } = encodings;
  return {
    publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
    privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
  };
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
