import crypto from 'node:crypto';
import { promisify } from 'node:util';

const { subtle, constants } = crypto;
const data = Buffer.from('data');
const generate = (...args) => promisify(crypto.generateKeyPair)(...args).catch((error) => error.code);
const areEqual = (a, b) => Buffer.from(a).equals(Buffer.from(b));
const nameOf = (error) => error.name;

function checkSignatures({ publicKey, privateKey }, hash, options) {
  const signer = { key: privateKey, ...options };
  const both = [crypto.sign(hash, data, signer), crypto.createSign(hash).update('da').update('ta').sign(signer)];
  console.log(areEqual(...both), ...both.map((it) => crypto.verify(hash, data, { key: publicKey, ...options }, it)));
}

for (const namedCurve of ['P-256', 'P-521', 'secp256k1']) {
  const pair = await generate('ec', { namedCurve, privateKeyEncoding: { type: 'pkcs8', format: 'pem' } });
  console.log(pair.publicKey.asymmetricKeyDetails);
  checkSignatures(pair, 'sha512');
  checkSignatures(pair, 'RSA-SHA256', { dsaEncoding: 'ieee-p1363' });
}
const rsa = await generate('rsa', { modulusLength: 769, publicExponent: 17 });
console.log(rsa.publicKey.asymmetricKeyDetails);
checkSignatures(rsa, 'sha256');
for (const saltLength of [undefined, 0, constants.RSA_PSS_SALTLEN_DIGEST])
  checkSignatures(rsa, 'sha256', { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength });
console.log(String(crypto.privateDecrypt(rsa.privateKey, crypto.publicEncrypt(rsa.publicKey, data))));
const legacy = crypto.publicEncrypt({ key: rsa.publicKey, padding: constants.RSA_PKCS1_PADDING }, data);
const padded = crypto.privateDecrypt({ key: rsa.privateKey, padding: constants.RSA_NO_PADDING }, legacy);
console.log(padded.readUInt16BE(), String(padded.subarray(padded.indexOf(0, 1) + 1)));
console.log(await generate('rsa', {}), await generate('none'), await generate('ec', { namedCurve: 'none' }));
for (const type of ['ed448', 'x448']) console.log((await generate(type)).publicKey.asymmetricKeyType);

const prime = await promisify(crypto.generatePrime)(70, { bigint: true });
console.log(prime.toString(2).length, crypto.checkPrimeSync(prime), crypto.generatePrimeSync(70).byteLength);
const left = crypto.createECDH('secp384r1');
const right = crypto.createECDH('secp384r1');
const points = [left.generateKeys('hex', 'compressed'), right.generateKeys()];
console.log(points[0].length, areEqual(left.computeSecret(points[1]), right.computeSecret(points[0], 'hex')));

const parameters = { hash: 'SHA-256', modulusLength: 768, publicExponent: Uint8Array.of(1, 0, 1), namedCurve: 'P-256' };
for (const name of ['RSA-PSS', 'ECDSA', 'Ed25519']) {
  const algorithm = { name, ...parameters, saltLength: 32 };
  const { publicKey, privateKey } = await subtle.generateKey(algorithm, false, ['sign', 'verify']);
  for (const key of [publicKey, privateKey]) console.log(key.extractable, key.usages, JSON.stringify(key.algorithm));
  console.log(await subtle.verify(algorithm, publicKey, await subtle.sign(algorithm, privateKey, data), data));
}
console.log(await subtle.generateKey('Ed25519', true, ['verify']).catch(nameOf));
for (const name of ['ECDH', 'X25519']) {
  const create = () => subtle.generateKey({ name, ...parameters }, true, ['deriveBits', 'deriveKey']);
  const a = await create();
  const b = await create();
  const derive = (own, peer, bits) => subtle.deriveBits({ name, public: peer.publicKey }, own.privateKey, bits);
  console.log(areEqual(await derive(a, b, 256), await derive(b, a, null)), await derive(a, b, 264).catch(nameOf));
  console.log(
    (await subtle.deriveKey({ name, public: b.publicKey }, a.privateKey, 'HKDF', false, ['deriveBits'])).type,
  );
}
const secret = await subtle.generateKey({ name: 'AES-GCM', length: 128 }, true, ['encrypt']);
for (const [name, format] of Object.entries({ 'RSA-OAEP': 'raw', 'AES-KW': 'jwk' })) {
  const algorithm = { name, ...parameters, length: 256, label: data };
  const key = await subtle.generateKey(algorithm, false, ['wrapKey', 'unwrapKey']);
  const unwrap = (bytes) =>
    subtle.unwrapKey(format, bytes, key.privateKey ?? key, algorithm, 'AES-GCM', true, ['encrypt']);
  const copy = await unwrap(await subtle.wrapKey(format, secret, key.publicKey ?? key, algorithm));
  console.log(crypto.KeyObject.from(copy).equals(crypto.KeyObject.from(secret)), await unwrap(data).catch(nameOf));
}
