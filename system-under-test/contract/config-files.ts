/** Where the configuration files and certificates of a node are. */
import type { Tls } from './http.ts';

/** It is beside the data directory, which must start empty, and whose files disk faults may lose or damage. */
export const configDirectoryOf = (dataDirectory: string): string => dataDirectory.replace(/[^/]+$/, 'config-$&');

export const tlsPathsIn = (directory: string): Required<Tls> => ({
  ca: `${directory}/tls/ca.pem`,
  certificate: `${directory}/tls/certificate.pem`,
  key: `${directory}/tls/key.pem`,
});

/** The text of each file, by its path. */
export const tlsFilesIn = (directory: string, tls: Tls): Record<string, string> =>
  Object.fromEntries(Object.entries(tlsPathsIn(directory)).map(([name, path]) => [path, tls[name as keyof Tls] ?? '']));
