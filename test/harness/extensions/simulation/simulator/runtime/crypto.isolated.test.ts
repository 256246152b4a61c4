import crypto from 'node:crypto';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { simulated } from './in-process.ts';

const data = Buffer.from('data');
const rsa = () => crypto.generateKeyPairSync('rsa', { modulusLength: 512 }).privateKey;
const ec = () => crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const rsaKey = rsa();
const ecKey = ec();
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

const withNotes = (work: () => unknown) =>
  simulated(async ({ runtime }) => ({ result: await work(), notes: [...runtime.notes] }));

const signs = ({ privateKey, publicKey }: crypto.KeyPairKeyObjectResult): boolean =>
  crypto.verify('sha256', data, publicKey, crypto.sign('sha256', data, privateKey));

function agreesOnSecret(): boolean {
  const alice = crypto.getDiffieHellman('modp14');
  const bob = crypto.getDiffieHellman('modp14');
  const ofAlice = alice.generateKeys();
  const ofBob = bob.generateKeys();
  return alice.computeSecret(ofBob).equals(bob.computeSecret(ofAlice));
}

async function encapsulates(): Promise<boolean> {
  const { publicKey, privateKey } = crypto.generateKeyPairSync('ml-kem-512');
  const { sharedKey, ciphertext } = await promisify(crypto.encapsulate)(publicKey);
  return crypto.decapsulate(privateKey, ciphertext).equals(sharedKey);
}

test.each<[string, () => unknown]>([
  ["generates a key of type 'rsa-pss'", () => signs(crypto.generateKeyPairSync('rsa-pss', { modulusLength: 512 }))],
  [
    "signs with a key of type 'dsa'",
    () => signs(crypto.generateKeyPairSync('dsa', { modulusLength: 1024, divisorLength: 160 })),
  ],
  ['generates Diffie-Hellman keys', agreesOnSecret],
  ['generates a Diffie-Hellman prime', () => crypto.checkPrimeSync(crypto.createDiffieHellman(512).getPrime())],
  [
    "generates a prime with 'safe'",
    () => crypto.checkPrimeSync(crypto.generatePrimeSync(64, { safe: true, bigint: true }) / 2n),
  ],
  ['encapsulates a key', encapsulates],
])('a program that %s works, and gets a note', async (what, work) => {
  const { result, notes } = await withNotes(work);
  expect(result).toBe(true);
  expect(notes).toContainEqual(expect.stringContaining(what));
});

test('seeded keys and signatures get no note', async () => {
  const work = () => signs(crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }));
  expect(await withNotes(work)).toEqual({ result: true, notes: [] });
});

test('refuses an unknown algorithm of crypto.subtle', () =>
  expect(run(() => crypto.subtle.digest('cSHAKE128', data))).rejects.toThrow('crypto.subtle.digest with CSHAKE128'));
