import crypto from 'node:crypto';
import { expect, test } from 'vitest';
import { simulated } from './in-process.ts';

const data = Buffer.from('data');
const rsa = () => crypto.generateKeyPairSync('rsa', { modulusLength: 512 }).privateKey;
const ec = () => crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const [rsaKey, ecKey] = [rsa(), ec()];
const run = <T>(work: () => T, seed = 1) => simulated(async () => work(), { seed });

test.each<[string, () => unknown]>([
  ['an EC key', () => ec().export({ format: 'jwk' })],
  ['an Ed448 key', () => crypto.generateKeyPairSync('ed448').publicKey.export({ format: 'jwk' })],
  ['an ECDH key', () => crypto.createECDH('secp521r1').generateKeys()],
  ['a prime', () => crypto.generatePrimeSync(64, { bigint: true })],
  ['an ECDSA signature', () => crypto.createSign('sha256').end(data).sign(ecKey, 'hex')],
  ['a PSS salt', () => crypto.sign('sha256', data, { key: rsaKey, padding: crypto.constants.RSA_PKCS1_PSS_PADDING })],
  ['OAEP padding', () => crypto.publicEncrypt(rsaKey, data)],
])('the seed decides %s', async (_, draw) => {
  const first = await run(draw);
  expect(await run(draw)).toEqual(first);
  expect(await run(draw, 2)).not.toEqual(first);
});

test('the RSA keys of a run differ, and all seeds share them', async () => {
  const draw = () => [rsa(), rsa()].map((key) => key.export({ format: 'jwk' }).n);
  const keys = await run(draw);
  expect(keys[0]).not.toBe(keys[1]);
  expect(await run(draw, 2)).toEqual(keys);
});

test.each<[string, () => unknown]>([
  ["generates a key of type 'rsa-pss'", () => crypto.generateKeyPairSync('rsa-pss', { modulusLength: 512 })],
  ['generates Diffie-Hellman keys', () => crypto.getDiffieHellman('modp14').generateKeys()],
  ["generates a prime with 'safe'", () => crypto.generatePrimeSync(64, { safe: true })],
  ['calls crypto.subtle.digest with CSHAKE128', () => crypto.subtle.digest('cSHAKE128', data)],
])('refuses a program that %s', (what, act) => expect(run(act)).rejects.toThrow(what));
