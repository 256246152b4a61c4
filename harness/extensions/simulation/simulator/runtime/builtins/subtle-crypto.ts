/**
 * Computes the common calls of `crypto.subtle` with their synchronous equivalents, and refuses the others. `importKey`
 * needs no patch, because it does not use the thread pool.
 */
import crypto, { KeyObject, type webcrypto } from 'node:crypto';
import process from 'node:process';
import type { SimulatedProcess } from '../simulated-process.ts';
import { toInteger } from './big-integers.ts';
import { patchFunction } from './copies.ts';
import { bytesOf } from './randomized-schemes.ts';
import { fillRandomly } from './randomness.ts';

type Key = webcrypto.CryptoKey;
type Bytes = ArrayBuffer | ArrayBufferView;
type Named = string | { readonly name: string };

/** The parameters of all supported algorithms. */
interface Algorithm {
  readonly name: string;
  readonly hash: Named;
  readonly length?: number;
  readonly saltLength: number;
  readonly iv: Bytes;
  readonly additionalData?: Bytes;
  readonly tagLength?: number;
  readonly salt: Bytes;
  readonly info: Bytes;
  readonly iterations: number;
  readonly label?: Bytes;
  readonly public: Key;
  readonly namedCurve: string;
  readonly modulusLength: number;
  readonly publicExponent: Bytes;
}

type KeyProperties = [type: Algorithm, isExtractable: boolean, usages: Key['usages']];

/** Returns undefined for an algorithm that is not supported. */
type Operation = (owner: SimulatedProcess, algorithm: Algorithm, ...args: never[]) => unknown;

/** RFC 3394. */
const keyWrapIv = Buffer.alloc(8, 0xa6);
const publicUsages = ['verify', 'encrypt', 'wrapKey'];

const nameOf = (named: Named): string => (typeof named === 'string' ? named : named.name).toUpperCase();
const hashOf = (named: Named): string => nameOf(named).replace('SHA-', 'SHA');
const keyHashOf = (key: Key): string => hashOf((key.algorithm as Algorithm).hash);

/** Node 26 warns once per thread if the key is not extractable. */
function keyObjectOf(key: Key): KeyObject {
  const { noDeprecation } = process;
  Reflect.set(process, 'noDeprecation', true);
  try {
    return KeyObject.from(key);
  } finally {
    Reflect.set(process, 'noDeprecation', noDeprecation);
  }
}

function keyFor(usage: webcrypto.KeyUsage, { name }: Algorithm, key: Key): KeyObject {
  if (nameOf(key.algorithm) === name && key.usages.includes(usage)) return keyObjectOf(key);
  throw new DOMException(`expected a key to ${usage} with ${name}`, 'InvalidAccessError');
}

function signatureScheme(algorithm: Algorithm, key: Key): [hash: string | null, options: object] | undefined {
  const { name, saltLength } = algorithm;
  if (name === 'ED25519') return [null, {}];
  if (name === 'ECDSA') return [hashOf(algorithm.hash), { dsaEncoding: 'ieee-p1363' }];
  if (name === 'RSA-PSS') return [keyHashOf(key), { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength }];
  return name === 'RSASSA-PKCS1-V1_5' ? [keyHashOf(key), {}] : undefined;
}

const hmac = (key: Key, secret: KeyObject, data: Bytes): Buffer =>
  crypto.createHmac(keyHashOf(key), secret).update(bytesOf(data)).digest();

/** Runs the part of an operation that Node gives to OpenSSL. */
function compute<T>(work: () => T): T {
  try {
    return work();
  } catch (cause) {
    const error = new DOMException('The operation failed for an operation-specific reason', 'OperationError');
    throw Object.defineProperty(error, 'cause', { value: cause, writable: true, configurable: true });
  }
}

function cipher(usage: webcrypto.KeyUsage, algorithm: Algorithm, key: Key, data: Bytes): Buffer | undefined {
  const { name, label } = algorithm;
  const secret = keyFor(usage, algorithm, key);
  const isEncrypting = usage === 'encrypt' || usage === 'wrapKey';
  if (/^AES-(GCM|CBC|KW)$/.test(name)) return compute(() => aes(isEncrypting, algorithm, secret, bytesOf(data)));
  if (name !== 'RSA-OAEP') return undefined;
  const options = { key: secret, oaepHash: keyHashOf(key), ...(label && { oaepLabel: bytesOf(label) }) };
  return compute(() => (isEncrypting ? crypto.publicEncrypt : crypto.privateDecrypt)(options, bytesOf(data)));
}

function aes(isEncrypting: boolean, algorithm: Algorithm, secret: KeyObject, input: Buffer): Buffer {
  const { name, additionalData, tagLength = 128 } = algorithm;
  const bits = secret.symmetricKeySize! * 8;
  const authTagLength = name === 'AES-GCM' ? tagLength / 8 : 0;
  const [mode, iv] =
    name === 'AES-KW'
      ? [`id-aes${bits}-wrap`, keyWrapIv]
      : [`aes-${bits}-${name.slice(4).toLowerCase()}`, algorithm.iv];
  const create = isEncrypting ? crypto.createCipheriv : crypto.createDecipheriv;
  const engine = create(mode as crypto.CipherGCMTypes, secret, bytesOf(iv), authTagLength > 0 ? { authTagLength } : {});
  const end = input.length - (isEncrypting ? 0 : authTagLength);
  if (end < input.length) (engine as crypto.DecipherGCM).setAuthTag(input.subarray(end));
  if (authTagLength > 0 && additionalData) engine.setAAD(bytesOf(additionalData));
  const parts = [engine.update(input.subarray(0, end)), engine.final()];
  if (authTagLength > 0 && isEncrypting) parts.push((engine as crypto.CipherGCM).getAuthTag());
  return Buffer.concat(parts);
}

function derive(usage: webcrypto.KeyUsage, algorithm: Algorithm, key: Key, bits?: number | null): Buffer | undefined {
  const { name, hash, salt, info, iterations } = algorithm;
  const secret = keyFor(usage, algorithm, key);
  return compute(() => {
    if (name === 'HKDF') return bytesOf(crypto.hkdfSync(hashOf(hash), secret, bytesOf(salt), bytesOf(info), bits! / 8));
    if (name === 'PBKDF2')
      return crypto.pbkdf2Sync(secret.export(), bytesOf(salt), iterations, bits! / 8, hashOf(hash));
    if (!/^(ECDH|X25519|X448)$/.test(name)) return undefined;
    const shared = crypto.diffieHellman({ privateKey: secret, publicKey: keyObjectOf(algorithm.public) });
    const wanted = bits ?? 8 * shared.length;
    if (wanted > 8 * shared.length) throw new RangeError(`expected at most ${8 * shared.length} bits, got ${wanted}`);
    if (wanted % 8 !== 0) shared[wanted >> 3]! &= 0xff00 >> (wanted % 8);
    return shared.subarray(0, Math.ceil(wanted / 8));
  });
}

function generatePair(algorithm: Algorithm): crypto.KeyPairKeyObjectResult | undefined {
  const { name, namedCurve, modulusLength } = algorithm;
  if (/^(ED|X)(25519|448)$/.test(name)) return crypto.generateKeyPairSync(name.toLowerCase() as 'ed25519');
  if (name === 'ECDSA' || name === 'ECDH') return crypto.generateKeyPairSync('ec', { namedCurve });
  if (!name.startsWith('RSA')) return undefined;
  const publicExponent = Number(toInteger(bytesOf(algorithm.publicExponent)));
  return compute(() => crypto.generateKeyPairSync('rsa', { modulusLength, publicExponent }));
}

async function importPair(pair: crypto.KeyPairKeyObjectResult, ...[type, isExtractable, usages]: KeyProperties) {
  const importHalf = (key: KeyObject, isPublic: boolean) => {
    const own = [...usages].filter((usage) => publicUsages.includes(usage) === isPublic);
    return crypto.subtle.importKey('jwk', key.export({ format: 'jwk' }), type, isPublic || isExtractable, own);
  };
  return { publicKey: await importHalf(pair.publicKey, true), privateKey: await importHalf(pair.privateKey, false) };
}

async function wrapKey(algorithm: Algorithm, format: 'jwk', key: Key, wrapper: Key): Promise<Buffer | undefined> {
  const exported = await crypto.subtle.exportKey(format, key);
  if (exported instanceof ArrayBuffer) return cipher('wrapKey', algorithm, wrapper, exported);
  const text = JSON.stringify(exported);
  const padded = algorithm.name === 'AES-KW' ? text.padEnd(8 * Math.ceil(text.length / 8)) : text;
  return cipher('wrapKey', algorithm, wrapper, Buffer.from(padded));
}

/** An HMAC key is by default as long as a block of its hash. */
const keyBitsOf = ({ length, hash }: Algorithm): number => length ?? (/384|512/.test(nameOf(hash)) ? 1024 : 512);
const importSecret = (bytes: Buffer | undefined, properties: KeyProperties) =>
  bytes && crypto.subtle.importKey('raw', new Uint8Array(bytes), ...properties);

const operations: Record<string, Operation> = {
  digest(_, { name }, data: Bytes) {
    if (/^SHA(-1|3?-(256|384|512))$/.test(name)) return crypto.createHash(hashOf(name)).update(bytesOf(data)).digest();
    if (/SHAKE|^KT\d/.test(name)) return undefined;
    throw new DOMException(`expected a SHA algorithm, got ${name}`, 'NotSupportedError');
  },
  sign(_, algorithm, key: Key, data: Bytes) {
    const secret = keyFor('sign', algorithm, key);
    if (algorithm.name === 'HMAC') return hmac(key, secret, data);
    const scheme = signatureScheme(algorithm, key);
    return scheme && crypto.sign(scheme[0], bytesOf(data), { key: secret, ...scheme[1] });
  },
  verify(_, algorithm, key: Key, signature: Bytes, data: Bytes) {
    const secret = keyFor('verify', algorithm, key);
    if (algorithm.name === 'HMAC') return hmac(key, secret, data).equals(bytesOf(signature));
    const scheme = signatureScheme(algorithm, key);
    try {
      return scheme && crypto.verify(scheme[0], bytesOf(data), { key: secret, ...scheme[1] }, bytesOf(signature));
    } catch {
      return false; // a malformed signature
    }
  },
  encrypt: (_, algorithm, key: Key, data: Bytes) => cipher('encrypt', algorithm, key, data),
  decrypt: (_, algorithm, key: Key, data: Bytes) => cipher('decrypt', algorithm, key, data),
  deriveBits: (_, algorithm, key: Key, bits: number) => derive('deriveBits', algorithm, key, bits),
  deriveKey(_, algorithm, key: Key, ...properties: KeyProperties) {
    const bits = /^(HKDF|PBKDF2)$/.test(nameOf(properties[0])) ? undefined : keyBitsOf(properties[0]);
    return importSecret(derive('deriveKey', algorithm, key, bits), properties);
  },
  generateKey(owner, type, isExtractable: boolean, usages: Key['usages']) {
    if (/^(AES-(GCM|CBC|CTR|KW)|HMAC)$/.test(type.name))
      return importSecret(fillRandomly(owner, Buffer.alloc(keyBitsOf(type) / 8)), [type, isExtractable, usages]);
    const pair = generatePair(type);
    return pair && importPair(pair, type, isExtractable, usages);
  },
  wrapKey: (_, algorithm, format: 'jwk', key: Key, wrapper: Key) => wrapKey(algorithm, format, key, wrapper),
  unwrapKey(_, algorithm, format: 'jwk', data: Bytes, wrapper: Key, ...properties: KeyProperties) {
    const bytes = cipher('unwrapKey', algorithm, wrapper, data);
    return (
      bytes && crypto.subtle.importKey(format, format === 'jwk' ? JSON.parse(String(bytes)) : bytes, ...properties)
    );
  },
};

/** The binary formats of asymmetric keys, for which Node 20 uses the thread pool. */
function exportBinary(format: unknown, key: Key | undefined): Buffer | undefined {
  if (!key?.extractable) return undefined;
  if (format === 'pkcs8' && key.type === 'private') return KeyObject.from(key).export({ type: format, format: 'der' });
  if (key.type !== 'public') return undefined;
  if (format === 'spki') return KeyObject.from(key).export({ type: format, format: 'der' });
  const { x, y } = format === 'raw' ? KeyObject.from(key).export({ format: 'jwk' }) : {};
  if (x === undefined) return undefined;
  const first = Buffer.from(x, 'base64url');
  // 4 marks an uncompressed point (SEC 1).
  return y === undefined ? first : Buffer.concat([Buffer.of(4), first, Buffer.from(y, 'base64url')]);
}

export function patchSubtleCrypto(): void {
  const prototype = Object.getPrototypeOf(crypto.subtle);
  patchFunction(prototype, 'exportKey', async (_, args, real, self) => {
    const bytes = exportBinary(args[0], args[1] as Key | undefined);
    return bytes === undefined ? real.apply(self, args) : new Uint8Array(bytes).buffer;
  });
  const unpatched = ['constructor', 'importKey', 'exportKey', 'getPublicKey'];
  for (const method of Object.getOwnPropertyNames(prototype).filter((name) => !unpatched.includes(name)))
    patchFunction(prototype, method, async (owner, args) => {
      const [given] = args.splice(method.endsWith('wrapKey') ? 3 : 0, 1);
      const algorithm = { ...(typeof given === 'object' && given), name: nameOf(given as Named) } as Algorithm;
      const refuse = () =>
        owner.refuse(`calls crypto.subtle.${method} with ${algorithm.name}`, 'use the equivalent in node:crypto');
      // The first refusal comes while the caller is still on the stack.
      const result = (await (operations[method]?.(owner, algorithm, ...(args as never[])) ?? refuse())) ?? refuse();
      const value = Buffer.isBuffer(result) ? new Uint8Array(result).buffer : result;
      return new Promise((resolve) => owner.request(() => resolve(value)));
    });
}
