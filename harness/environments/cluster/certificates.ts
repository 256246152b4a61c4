/**
 * A certificate authority that exists only in memory, for one run. It does not use `@peculiar/x509`, which needs a
 * polyfill of the global `Reflect`, because this code also runs in the processes of users' tests.
 */
import { createHash, generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import type { Tls } from '../../../system-under-test/contract/http.ts';

/** RFC 5758, section 3.2. */
const ecdsaWithSha256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });
const commonName = '2.5.4.3';
/** A clock fault must not expire a certificate, and a soak test may run for weeks. */
const validityMs = 10 * 365 * 86_400_000;

interface Identity {
  readonly name: x509.Name;
  readonly privateKey: KeyObject;
  readonly publicKey: x509.SubjectPublicKeyInfo;
  readonly keyId: Buffer;
}

export class CertificateAuthority {
  readonly #identity = newIdentity('faultline test authority');
  readonly #certificate = this.#sign(this.#identity, [
    extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
  ]);

  /** The certificate is valid for servers and clients, because nodes are both to each other. */
  issue(name: string, hosts: readonly string[]): Required<Tls> {
    const identity = newIdentity(name);
    const alternatives = [...new Set(hosts)].map(
      (host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
    );
    const certificate = this.#sign(identity, [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: false }), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.digitalSignature), true),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
      extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(alternatives)),
    ]);
    const key = identity.privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
    return { ca: this.#certificate, certificate, key };
  }

  #sign(subject: Identity, extensions: readonly x509.Extension[]): string {
    const issuer = this.#identity;
    const keyIdentifier = new x509.KeyIdentifier(issuer.keyId);
    const tbsCertificate = new x509.TBSCertificate({
      version: x509.Version.v3,
      // The first byte keeps the number positive, and its encoding minimal.
      serialNumber: new Uint8Array([1, ...randomBytes(15)]).buffer,
      signature: ecdsaWithSha256,
      issuer: issuer.name,
      validity: new x509.Validity({
        notBefore: new Date(Date.now() - validityMs),
        notAfter: new Date(Date.now() + validityMs),
      }),
      subject: subject.name,
      subjectPublicKeyInfo: subject.publicKey,
      extensions: new x509.Extensions([
        ...extensions,
        // Strict verifiers, such as that of Python 3.13, require both identifiers.
        extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(subject.keyId)),
        extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
      ]),
    });
    const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), issuer.privateKey);
    const certificate = new x509.Certificate({
      tbsCertificate,
      signatureAlgorithm: ecdsaWithSha256,
      signatureValue: new Uint8Array(signature).buffer,
    });
    return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
  }
}

function newIdentity(name: string): Identity {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const encoded = publicKey.export({ type: 'spki', format: 'der' });
  const value = new x509.AttributeValue({ utf8String: name });
  const attribute = new x509.AttributeTypeAndValue({ type: commonName, value });
  return {
    name: new x509.Name([new x509.RelativeDistinguishedName([attribute])]),
    privateKey,
    publicKey: AsnConvert.parse(encoded, x509.SubjectPublicKeyInfo),
    keyId: createHash('sha256').update(encoded).digest().subarray(0, 20),
  };
}

function extension(extnID: string, value: object, critical = false): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}
