/**
 * Computes the common calls of `crypto.subtle` with their synchronous equivalents, and refuses the others. `importKey`
 * needs no patch, because it does not use the thread pool.
 */
import crypto, { KeyObject, type webcrypto } from 'node:crypto';
import type { SimulatedProcess } from '../simulated-process.ts';
import { patchFunction } from './copies.ts';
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
}

/** Returns undefined for an algorithm that is not supported. */
type Operation = (owner: SimulatedProcess, algorithm: Algorithm, ...args: never[]) => unknown;

const nameOf = (named: Named): string => (typeof named === 'string' ? named : named.name).toUpperCase();
const hashOf = (named: Named): string => nameOf(named).replace('SHA-', 'SHA');
const bytesOf = (data: Bytes): Buffer =>
  ArrayBuffer.isView(data) ? Buffer.from(data.buffer, data.byteOffset, data.byteLength) : Buffer.from(data);
const keyHashOf = (key: Key): string => hashOf((key.algorithm as Algorithm).hash);

function keyFor(usage: webcrypto.KeyUsage, { name }: Algorithm, key: Key): KeyObject {
  if (nameOf(key.algorithm) === name && key.usages.includes(usage)) return KeyObject.from(key);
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

function cipher(usage: 'encrypt' | 'decrypt', algorithm: Algorithm, key: Key, data: Bytes): Buffer | undefined {
  const { name, iv, additionalData, tagLength = 128 } = algorithm;
  if (name !== 'AES-GCM' && name !== 'AES-CBC') return undefined;
  const secret = keyFor(usage, algorithm, key);
  const mode = `aes-${secret.symmetricKeySize! * 8}-${name.slice(4).toLowerCase()}` as crypto.CipherGCMTypes;
  const [input, authTagLength] = [bytesOf(data), name === 'AES-GCM' ? tagLength / 8 : 0];
  try {
    const create = usage === 'encrypt' ? crypto.createCipheriv : crypto.createDecipheriv;
    const engine = create(mode, secret, bytesOf(iv), authTagLength > 0 ? { authTagLength } : undefined);
    const end = input.length - (usage === 'decrypt' ? authTagLength : 0);
    if (end < input.length) (engine as crypto.DecipherGCM).setAuthTag(input.subarray(end));
    if (authTagLength > 0 && additionalData) engine.setAAD(bytesOf(additionalData));
    const parts = [engine.update(input.subarray(0, end)), engine.final()];
    if (authTagLength > 0 && usage === 'encrypt') parts.push((engine as crypto.CipherGCM).getAuthTag());
    return Buffer.concat(parts);
  } catch (error) {
    throw new DOMException((error as Error).message, { name: 'OperationError', cause: error });
  }
}

function derive(usage: webcrypto.KeyUsage, algorithm: Algorithm, key: Key, bits: number): Buffer | undefined {
  const { name, hash, salt, info, iterations } = algorithm;
  if (name !== 'PBKDF2' && name !== 'HKDF') return undefined;
  const secret = keyFor(usage, algorithm, key).export();
  return name === 'HKDF'
    ? Buffer.from(crypto.hkdfSync(hashOf(hash), secret, bytesOf(salt), bytesOf(info), bits / 8))
    : crypto.pbkdf2Sync(secret, bytesOf(salt), iterations, bits / 8, hashOf(hash));
}

/** An HMAC key is by default as long as a block of its hash. */
const keyBitsOf = ({ length, hash }: Algorithm): number => length ?? (/384|512/.test(nameOf(hash)) ? 1024 : 512);
const importSecret = (bytes: Buffer | undefined, type: Algorithm, isExtractable: boolean, usages: Key['usages']) =>
  bytes && crypto.subtle.importKey('raw', new Uint8Array(bytes), type, isExtractable, usages);

const operations: Record<string, Operation> = {
  digest(_, { name }, data: Bytes) {
    if (/^SHA(-1|3?-(256|384|512))$/.test(name)) return crypto.createHash(hashOf(name)).update(bytesOf(data)).digest();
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
  deriveKey: (_, algorithm, key: Key, type: Algorithm, isExtractable: boolean, usages: Key['usages']) =>
    importSecret(derive('deriveKey', algorithm, key, keyBitsOf(type)), type, isExtractable, usages),
  generateKey: (owner, type, isExtractable: boolean, usages: Key['usages']) =>
    /^(AES-|HMAC)/.test(type.name)
      ? importSecret(fillRandomly(owner, Buffer.alloc(keyBitsOf(type) / 8)), type, isExtractable, usages)
      : undefined,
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
    patchFunction(prototype, method, async (owner, [given, ...args]) => {
      const algorithm = { ...(typeof given === 'object' && given), name: nameOf(given as Named) } as Algorithm;
      const result = operations[method]?.(owner, algorithm, ...(args as never[]));
      if (result === undefined) owner.refuse(`uses the thread pool (crypto.subtle.${method} with ${algorithm.name})`);
      const value = Buffer.isBuffer(result) ? new Uint8Array(result).buffer : await result;
      return new Promise((resolve) => owner.request(() => resolve(value)));
    });
}
