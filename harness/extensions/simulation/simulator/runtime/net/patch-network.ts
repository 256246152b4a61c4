import { patchCertificates } from './certificates.ts';
import { patchFetch } from './fetch.ts';
import { patchHttp } from './http.ts';
import { patchHttp2 } from './http2.ts';
import { patchNames } from './names.ts';
import { patchSettings } from './settings.ts';
import { patchSockets } from './sockets.ts';
import { patchTls } from './tls.ts';
import { patchWebAssembly } from './web-assembly.ts';

export function patchNetwork(): void {
  patchSockets();
  patchNames();
  patchHttp();
  patchTls();
  patchCertificates();
  patchHttp2();
  patchSettings();
  patchFetch();
  patchWebAssembly();
}
