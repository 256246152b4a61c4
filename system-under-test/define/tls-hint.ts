/** A server that expects plain HTTP may reject a handshake or wait for more of it, and neither error mentions TLS. */
export const withTlsHint = (error: string, usesTls: boolean): string =>
  usesTls && /^(connect-timeout|untrusted)\b/.test(error)
    ? `${error}, with HTTPS because of the field 'tls'; check that the node serves HTTPS on its client port`
    : error;
