/** Verifies certificates with the environment variables of the node, and not those of the host. */
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { resolve } from 'node:path';
import tls from 'node:tls';
import { patchFunction } from '../builtins/copies.ts';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { ownerKey, tlsBinding } from './bindings.ts';

const { _normalizeArgs: normalize } = net as unknown as { _normalizeArgs(args: unknown[]): [object, unknown] };
const processOf = (owner: SimulatedProcess) => (owner.isNode ? (owner.globals.process as NodeJS.Process) : undefined);

export function patchCertificates(): void {
  patchFunction(tls, 'connect', (owner, args, connect) => {
    const env = processOf(owner)?.env;
    if (env === undefined) return connect(...args);
    const [address, callback] = normalize(args);
    const options = args.slice(1, 3).find((argument) => typeof argument === 'object' && argument !== null);
    return connect({ rejectUnauthorized: env.NODE_TLS_REJECT_UNAUTHORIZED !== '0', ...address, ...options }, callback);
  });
  const context = Object.getPrototypeOf(tls.createSecureContext({ ca: [] }).context);
  patchFunction(context, 'addRootCerts', (owner, _, addRootCerts, self) => {
    addRootCerts.call(self);
    const extra = owner.local(extraCertificatesOf);
    if (extra !== undefined) context.addCACert.call(self, extra);
  });
  patchFunction(tls, 'setDefaultCACertificates', (owner) =>
    owner.refuse('replaces the trusted certificates (tls.setDefaultCACertificates)', 'set NODE_EXTRA_CA_CERTS'),
  );
  patchFunction(tlsBinding.TLSWrap.prototype, 'verifyError', (owner, _, verifyError, self) => {
    const error = verifyError.call(self) as NodeJS.ErrnoException | null;
    if (error?.code === 'CERT_HAS_EXPIRED') checkExpiry(owner, Reflect.get(self as object, ownerKey));
    return error;
  });
}

function extraCertificatesOf(owner: SimulatedProcess): Buffer | undefined {
  const own = processOf(owner);
  const name = own?.env.NODE_EXTRA_CA_CERTS;
  if (!name || name === outsideSimulation(() => process.env.NODE_EXTRA_CA_CERTS)) return undefined;
  const file = resolve(own.cwd(), name);
  try {
    return outsideSimulation(() => readFileSync(file));
  } catch (error) {
    owner.log(`Warning: Ignoring extra certs from \`${name}\`, load failed: ${(error as Error).message}\n`);
    return undefined;
  }
}

/** OpenSSL reads the real clock, which must not be the only reason for a failed connection. */
function checkExpiry(owner: SimulatedProcess, socket: tls.TLSSocket & { _rejectUnauthorized: boolean }): void {
  if (!socket._rejectUnauthorized) return;
  const chain = new Set([socket.getPeerCertificate(true)]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  const endMs = Math.min(...[...chain].map((certificate) => Date.parse(certificate.valid_to)));
  if (endMs < owner.readWallMs()) return;
  const what = `verifies a certificate that has expired only in real time (on ${new Date(endMs).toISOString()})`;
  owner.refuse(what, 'use a certificate that is valid for longer');
}
