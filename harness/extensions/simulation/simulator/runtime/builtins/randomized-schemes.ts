/**
 * Seeds ECDSA and the paddings of RSA (RFC 8017). OpenSSL accepts no source of randomness, so it checks the arguments,
 * and its result is then computed again.
 */
import crypto, { type Hash, KeyObject } from 'node:crypto';
import { types } from 'node:util';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { bitLength, inverse, toBytes, toInteger } from './big-integers.ts';
import { patchFunction } from './copies.ts';
import { ecSecretIn } from './key-generation.ts';
import { fillRandomly } from './randomness.ts';

/** A key in any form, or an object with a key and these options. */
interface KeyInput extends crypto.SigningOptions {
  readonly key?: unknown;
  readonly oaepHash?: string;
  readonly mgf1Hash?: string;
  readonly oaepLabel?: string | Buffer;
  readonly encoding?: BufferEncoding;
}

const { RSA_NO_PADDING, RSA_PKCS1_PADDING, RSA_PKCS1_PSS_PADDING, RSA_PSS_SALTLEN_DIGEST } = crypto.constants;
const messages = new WeakMap<object, { readonly algorithm: string; readonly hash: Hash }>();
const curveOrders = new Map<string, bigint>();

const digestOf = (algorithm: string, ...parts: Buffer[]): Buffer =>
  crypto.createHash(algorithm).update(Buffer.concat(parts)).digest();

export const bytesOf = (data: string | ArrayBuffer | ArrayBufferView, encoding?: BufferEncoding): Buffer =>
  ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data as string, encoding);

export function patchRandomizedSchemes(): void {
  patchFunction(crypto, 'sign', (owner, args, sign) => {
    const [given, data, input] = args as [string | null, Buffer, KeyInput];
    const signature = sign(...args);
    const algorithm = given ?? 'sha256';
    return signAgain(owner, input, algorithm, () => digestOf(algorithm, bytesOf(data))) ?? signature;
  });
  for (const name of ['createSign', 'Sign'])
    patchFunction(crypto, name, (_, args, create) => {
      const signer = create(...args) as object;
      const algorithm = args[0] as string;
      messages.set(signer, { algorithm, hash: crypto.createHash(algorithm) });
      return signer;
    });
  patchFunction(crypto.Sign.prototype, 'update', (_, args, update, self) => {
    update.apply(self, args);
    messages.get(self as object)?.hash.update(...(args as [string, crypto.Encoding]));
    return self;
  });
  patchFunction(crypto.Sign.prototype, 'sign', (owner, [input, encoding], sign, self) => {
    const signature = sign.call(self, input, encoding);
    const message = messages.get(self as object);
    const seeded = message && signAgain(owner, input as KeyInput, message.algorithm, () => message.hash.digest());
    return (typeof signature === 'string' ? seeded?.toString(encoding as BufferEncoding) : seeded) ?? signature;
  });
  patchFunction(crypto, 'publicEncrypt', (owner, args, encrypt) => {
    const [input, data] = args as [KeyInput, Buffer];
    const encrypted = encrypt(input, data) as Buffer;
    if (input.padding === RSA_NO_PADDING) return encrypted;
    const padded = padForEncryption(owner, input, bytesOf(data, input.encoding), encrypted.length);
    return encrypt({ ...(input.key === undefined ? { key: input } : input), padding: RSA_NO_PADDING }, padded);
  });
  patchFunction(crypto, 'encapsulate', (owner, args, encapsulate) => {
    owner.noteUnseeded('encapsulates a key (crypto.encapsulate)');
    return encapsulate(...args);
  });
}

function privateKeyOf(input: KeyInput): KeyObject {
  const key = input.key ?? input;
  if (key instanceof KeyObject) return key;
  return types.isCryptoKey(key) ? KeyObject.from(key) : crypto.createPrivateKey(input as crypto.PrivateKeyInput);
}

/** Undefined if OpenSSL's signature is used: the scheme is deterministic, or is not seeded. */
function signAgain(owner: SimulatedProcess, input: KeyInput, hash: string, digest: () => Buffer): Buffer | undefined {
  const key = privateKeyOf(input);
  const type = key.asymmetricKeyType;
  if (type === 'ec') return signEcdsa(key, digest(), input);
  if (type === 'rsa' && input.padding === RSA_PKCS1_PSS_PADDING) return signPss(owner, key, hash, digest(), input);
  if (type === 'rsa' || type === 'ed25519' || type === 'ed448') return undefined;
  owner.noteUnseeded(`signs with a key of type '${type}' (crypto.sign)`);
  return undefined;
}

function signEcdsa(key: KeyObject, digest: Buffer, { dsaEncoding }: KeyInput): Buffer {
  const curve = key.asymmetricKeyDetails!.namedCurve!;
  const order = orderOf(curve);
  const nonce = crypto.createECDH(curve);
  const secret = ecSecretIn(key.export({ format: 'der', type: 'sec1' }));
  const point = nonce.generateKeys();
  const r = toInteger(point.subarray(1, (point.length + 1) / 2)) % order;
  const z = toInteger(digest) >> BigInt(Math.max(0, 8 * digest.length - bitLength(order)));
  const s = (inverse(toInteger(nonce.getPrivateKey()), order)! * (z + r * toInteger(secret))) % order;
  if (dsaEncoding === 'ieee-p1363') return Buffer.concat([r, s].map((value) => toBytes(value, secret.length)));
  return derValue(0x30, Buffer.concat([r, s].map((value) => derValue(2, toBytes(value, (bitLength(value) >> 3) + 1)))));
}

const derValue = (tag: number, content: Buffer): Buffer =>
  Buffer.of(tag, ...(content.length < 0x80 ? [] : [0x81]), content.length, ...content);

/** The content of the value at an index in a sequence. */
function derItem(sequence: Buffer, index: number): Buffer {
  const start = 2 + Math.max(0, sequence[1]! - 0x80);
  const end = start + (start === 2 ? sequence[1]! : sequence.readUIntBE(2, start - 2));
  return index === 0 ? sequence.subarray(start, end) : derItem(sequence.subarray(end), index - 1);
}

function orderOf(namedCurve: string): bigint {
  if (!curveOrders.has(namedCurve)) {
    const pair = outsideSimulation(() => crypto.generateKeyPairSync('ec', { namedCurve, paramEncoding: 'explicit' }));
    const encoded: Buffer = pair.publicKey.export({ format: 'der', type: 'spki' });
    // SubjectPublicKeyInfo, algorithm, parameters, order (RFC 3279).
    curveOrders.set(namedCurve, toInteger([0, 0, 1, 4].reduce(derItem, encoded)));
  }
  return curveOrders.get(namedCurve)!;
}

/** Applies the mask of MGF1 in place. */
function mask(hash: string, seed: Buffer, bytes: Buffer): Buffer {
  for (let at = 0, counter = 0n; at < bytes.length; counter++)
    for (const byte of digestOf(hash, seed, toBytes(counter, 4)).subarray(0, bytes.length - at)) bytes[at++]! ^= byte;
  return bytes;
}

function signPss(owner: SimulatedProcess, key: KeyObject, hash: string, digest: Buffer, input: KeyInput): Buffer {
  const bits = key.asymmetricKeyDetails!.modulusLength!;
  const room = Math.ceil((bits - 1) / 8) - digest.length - 2;
  const wanted = input.saltLength === RSA_PSS_SALTLEN_DIGEST ? digest.length : (input.saltLength ?? room);
  const salt = fillRandomly(owner, Buffer.alloc(wanted < 0 ? room : wanted));
  const salted = digestOf(hash, Buffer.alloc(8), digest, salt);
  const block = mask(hash, salted, Buffer.concat([Buffer.alloc(room - salt.length), Buffer.of(1), salt]));
  const padded = BigInt.asUintN(bits - 1, toInteger(Buffer.concat([block, salted, Buffer.of(0xbc)])));
  return crypto.privateEncrypt({ key, padding: RSA_NO_PADDING }, toBytes(padded, Math.ceil(bits / 8)));
}

function padForEncryption(owner: SimulatedProcess, input: KeyInput, message: Buffer, size: number): Buffer {
  const { padding, oaepHash = 'sha1', mgf1Hash = oaepHash, oaepLabel = '', encoding } = input;
  if (padding === RSA_PKCS1_PADDING) {
    const filler = fillRandomly(owner, Buffer.alloc(size - message.length - 3)).map((byte) => byte || 1);
    return Buffer.concat([Buffer.of(0, 2), filler, Buffer.of(0), message]);
  }
  const label = digestOf(oaepHash, bytesOf(oaepLabel, encoding));
  const seed = fillRandomly(owner, Buffer.alloc(label.length));
  const zeros = Buffer.alloc(size - message.length - 2 * label.length - 2);
  const block = mask(mgf1Hash, seed, Buffer.concat([label, zeros, Buffer.of(1), message]));
  return Buffer.concat([Buffer.of(0), mask(mgf1Hash, block, seed), block]);
}
