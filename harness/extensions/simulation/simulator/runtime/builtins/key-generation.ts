/** Generates keys and primes deterministically. The real functions still check arguments. */
import crypto, { type ECDH, type KeyObject } from 'node:crypto';
import { randomFrom } from '../../../../../support/random.ts';
import type { Simulation } from '../../core/simulation.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { drawPrime, inverse, toBytes, toInteger } from './big-integers.ts';
import { patchFunction } from './copies.ts';
import { cryptoRandom, fillRandomly } from './randomness.ts';

interface KeyOptions {
  readonly modulusLength?: number;
  readonly publicExponent?: number;
  readonly publicKeyEncoding?: crypto.KeyExportOptions<'der'>;
  readonly privateKeyEncoding?: crypto.KeyExportOptions<'der'>;
}

/** The PKCS #8 encodings of these private keys end with this many arbitrary bytes (RFC 8410). */
const secretBytes: Record<string, number> = { ed25519: 32, x25519: 32, ed448: 57, x448: 56 };
const minRsaBits = 512;
const rsaKeys = new Map<string, crypto.JsonWebKey>();
const rsaKeyCounts = new WeakMap<Simulation, number>();

export function patchKeyGeneration(): void {
  patchFunction(crypto, 'generateKeySync', (owner, args, real) =>
    crypto.createSecretKey(fillRandomly(owner, (real(...args) as KeyObject).export())),
  );
  patchFunction(crypto, 'generateKeyPairSync', (owner, [type, given], real) => {
    const { publicKeyEncoding, privateKeyEncoding, ...options } = (given ?? {}) as KeyOptions;
    const isSlow = type === 'rsa' && Number.isInteger(options.modulusLength) && options.modulusLength! > minRsaBits;
    const sample = real(type, isSlow ? { ...options, modulusLength: minRsaBits } : options);
    const privateKey = keyLike(owner, (sample as crypto.KeyPairKeyObjectResult).privateKey, options);
    const publicKey = crypto.createPublicKey(privateKey);
    return {
      publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
      privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
    };
  });
  patchFunction(crypto, 'generatePrimeSync', (owner, args, real) => {
    const [bits, options] = args as [number, crypto.GeneratePrimeOptions?];
    if (options?.safe || options?.add !== undefined) {
      owner.noteUnseeded("generates a prime with 'safe' or 'add' (crypto.generatePrime)");
      return real(...args);
    }
    real(Number.isInteger(bits) ? Math.min(bits, 16) : bits, options);
    const prime = drawPrime(owner.local(cryptoRandom), bits);
    return options?.bigint ? prime : new Uint8Array(toBytes(prime)).buffer;
  });
  patchKeyExchange();
}

function patchKeyExchange(): void {
  patchFunction(crypto.ECDH.prototype, 'generateKeys', (owner, args, real, self) => {
    const exchange = self as ECDH;
    const coordinateBytes = (real.call(exchange) as Buffer).length >> 1;
    // Only OpenSSL knows the order of the curve, which the key must not reach.
    for (let key = toInteger(fillRandomly(owner, Buffer.alloc(coordinateBytes))); ; key >>= 1n) {
      try {
        exchange.setPrivateKey(toBytes(key));
        break;
      } catch (error) {
        if (key === 0n) throw error;
      }
    }
    return Reflect.apply(exchange.getPublicKey, exchange, args);
  });
  for (const name of ['DiffieHellman', 'DiffieHellmanGroup'] as const)
    patchFunction(crypto[name].prototype, 'generateKeys', (owner, args, real, self) => {
      owner.noteUnseeded(`generates Diffie-Hellman keys (crypto.${name})`);
      return real.apply(self, args);
    });
  for (const name of ['createDiffieHellman', 'DiffieHellman'])
    patchFunction(crypto, name, (owner, args, real) => {
      if (typeof args[0] === 'number') owner.noteUnseeded(`generates a Diffie-Hellman prime (crypto.${name})`);
      return real(...args);
    });
}

function keyLike(owner: SimulatedProcess, sample: KeyObject, options: KeyOptions): KeyObject {
  const type = sample.asymmetricKeyType!;
  if (type === 'rsa') return rsaKey(owner, options.modulusLength!, BigInt(options.publicExponent ?? 65_537));
  if (type === 'ec') return ecKeyLike(sample);
  const count = secretBytes[type];
  if (count === undefined) {
    owner.noteUnseeded(`generates a key of type '${type}' (crypto.generateKeyPair)`);
    return sample;
  }
  const key = sample.export({ format: 'der', type: 'pkcs8' });
  fillRandomly(owner, key.subarray(-count));
  return crypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

/** In SEC 1, the private number follows the version, and the public point comes last. */
export function ecSecretIn(sec1: Buffer): Buffer {
  const at = sec1.indexOf('02010104', 'hex') + 5;
  return sec1.subarray(at, at + sec1[at - 1]!);
}

function ecKeyLike(sample: KeyObject): KeyObject {
  const key = sample.export({ format: 'der', type: 'sec1' });
  const parse = () => crypto.createPrivateKey({ key, format: 'der', type: 'sec1' });
  const exchange = crypto.createECDH(parse().asymmetricKeyDetails!.namedCurve!);
  const point = exchange.generateKeys();
  const secret = ecSecretIn(key);
  secret.set(toBytes(toInteger(exchange.getPrivateKey()), secret.length));
  key.set(point, key.length - point.length);
  return parse();
}

/** The search for primes is slow, so all seeds share one sequence of keys. No key appears twice in a run. */
function rsaKey({ simulation }: SimulatedProcess, bits: number, exponent: bigint): KeyObject {
  const count = rsaKeyCounts.get(simulation) ?? 0;
  rsaKeyCounts.set(simulation, count + 1);
  const name = `RSA ${bits} ${exponent} ${count}`;
  if (!rsaKeys.has(name)) rsaKeys.set(name, findRsaKey(name, bits, exponent));
  return crypto.createPrivateKey({ key: rsaKeys.get(name)!, format: 'jwk' });
}

function findRsaKey(name: string, bits: number, e: bigint): crypto.JsonWebKey {
  const random = randomFrom(0, name);
  for (;;) {
    const p = drawPrime(random, Math.ceil(bits / 2));
    const q = drawPrime(random, Math.floor(bits / 2));
    const d = inverse(e, (p - 1n) * (q - 1n));
    if (d === undefined) continue;
    const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p)! };
    const fields = Object.entries(numbers).map(([field, value]) => [field, toBytes(value).toString('base64url')]);
    return { kty: 'RSA', ...Object.fromEntries(fields) };
  }
}
