import { patchFetch } from './fetch.ts';
import { patchHttp } from './http.ts';
import { patchNames } from './names.ts';
import { patchSockets } from './sockets.ts';
import { patchWebAssembly } from './web-assembly.ts';

export function patchNetwork(): void {
  patchSockets();
  patchNames();
  patchHttp();
  patchFetch();
  patchWebAssembly();
}
