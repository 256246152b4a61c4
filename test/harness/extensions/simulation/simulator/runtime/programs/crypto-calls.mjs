import crypto from 'node:crypto';
import { promisify } from 'node:util';

const { subtle } = globalThis.crypto;
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const call = (name, ...args) => promisify(crypto[name])(...args).catch((error) => error.code);
const nameOf = (error) => error.name;
const data = Buffer.from('data');

const words = crypto.randomFillSync(new Uint32Array(4), 1, 2);
console.log([...words].map(Boolean), (await call('randomFill', Buffer.alloc(16), 8)).readBigUInt64BE());
console.log((await call('randomBytes', 5)).length, await call('randomBytes', -1), await call('randomInt', 3, 4));
console.log(crypto.randomInt(1), await call('randomInt', 2, 1), crypto.getRandomValues(words) === words);
for (const uuid of [crypto.randomUUID(), globalThis.crypto.randomUUID()])
  console.log(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(uuid));

console.log(hex(await call('pbkdf2', 'a', 'b', 2, 8, 'sha256')), await call('pbkdf2', 'a', 'b', 2, 8, 'nothing'));
console.log(hex(await call('scrypt', 'a', 'b', 8, { N: 16 })), hex(await call('hkdf', 'sha256', 'a', 'b', 'c', 8)));
console.log((await call('generateKey', 'aes', { length: 128 })).symmetricKeySize, await call('checkPrime', 7n));
const pairs = [
  ['ed25519', null, { name: 'Ed25519' }],
  ['ec', 'sha256', { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }],
  ['rsa', 'sha256', { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }],
  ['rsa', 'sha256', { name: 'RSA-PSS', hash: 'SHA-256', saltLength: 8 }],
];
for (const [type, hash, algorithm] of pairs) {
  const { publicKey, privateKey } = await call('generateKeyPair', type, { namedCurve: 'P-256', modulusLength: 512 });
  console.log(type, await call('verify', hash, data, publicKey, await call('sign', hash, data, privateKey)));
  const signer = await subtle.importKey('jwk', privateKey.export({ format: 'jwk' }), algorithm, true, ['sign']);
  const verifier = await subtle.importKey('jwk', publicKey.export({ format: 'jwk' }), algorithm, true, ['verify']);
  const signature = await subtle.sign(algorithm, signer, data);
  for (const given of [signature, data]) console.log(await subtle.verify(algorithm, verifier, given, data));
  console.log(hex(await subtle.exportKey('spki', verifier)) === hex(publicKey.export({ type: 'spki', format: 'der' })));
  console.log(hex(await subtle.exportKey('pkcs8', signer)).length > 0);
  console.log(await subtle.exportKey('raw', verifier).then((raw) => raw.byteLength, nameOf));
}

console.log(hex(await subtle.digest('SHA-1', data)), await subtle.digest('MD5', data).catch(nameOf));
const hmac = await subtle.importKey('raw', data, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
console.log(hex(await subtle.sign('HMAC', hmac, data)), await subtle.verify('HMAC', hmac, data, data).catch(nameOf));
console.log((await subtle.generateKey({ name: 'HMAC', hash: 'SHA-512' }, true, ['sign'])).algorithm.length);
for (const [derivation, name] of Object.entries({ PBKDF2: 'AES-GCM', HKDF: 'AES-CBC' })) {
  const base = await subtle.importKey('raw', data, derivation, false, ['deriveKey', 'deriveBits']);
  const parameters = { name: derivation, hash: 'SHA-256', salt: data, info: data, iterations: 2 };
  const key = await subtle.deriveKey(parameters, base, { name, length: 256 }, true, ['encrypt', 'decrypt']);
  const cipher = { name, iv: new Uint8Array(16), additionalData: data };
  const sealed = await subtle.encrypt(cipher, key, data);
  console.log(hex(await subtle.deriveBits(parameters, base, 64)), hex(await subtle.exportKey('raw', key)), hex(sealed));
  console.log(hex(await subtle.decrypt(cipher, key, sealed)), await subtle.decrypt(cipher, key, data).catch(nameOf));
}
