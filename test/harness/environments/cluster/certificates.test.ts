import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../../../../harness/environments/cluster/certificates.ts';

test('a certificate is valid for its hosts and its authority only', () => {
  const { ca, certificate } = new CertificateAuthority().issue('n1', ['n1', '10.0.0.7', '::1', '*.a.test']);
  const issued = new X509Certificate(certificate);
  const authority = new X509Certificate(ca);
  expect([authority.ca, issued.ca, issued.subject]).toEqual([true, false, 'CN=n1']);
  expect(issued.checkIssued(authority) && issued.verify(authority.publicKey)).toBe(true);
  expect(['10.0.0.7', '::1', '10.0.0.8'].filter((ip) => issued.checkIP(ip))).toEqual(['10.0.0.7', '::1']);
  expect(['n1', 'x.a.test', 'n2'].filter((host) => issued.checkHost(host))).toEqual(['n1', 'x.a.test']);
  const other = new X509Certificate(new CertificateAuthority().issue('n1', ['n1']).ca);
  expect(issued.verify(other.publicKey)).toBe(false);
});
