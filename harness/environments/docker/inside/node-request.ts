import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { failedReply, type Reply } from '../../../client/transport.ts';
import { clientPort } from '../host.ts';

// `fetch`, or an import of this module, would load undici: more CPU time than the rest of a container's start.
const http = process.getBuiltinModule('node:http');

/** Calls a test hook of this container's node, which serves them only on the loopback interface. */
export async function requestToNode(
  { method, path, body }: HttpRequest,
  cluster: string,
  timeoutMs: number,
): Promise<Reply> {
  const headers = { 'content-type': 'application/json', 'x-faultline-cluster': cluster };
  const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = http.request({ host: '127.0.0.1', port: clientPort, method, path, headers, signal }, resolve);
      request.on('error', reject);
      request.end(body === undefined ? undefined : JSON.stringify(body));
    });
    return { kind: 'response', status: response.statusCode ?? 0, body: (await json(response)) as Json };
  } catch (error) {
    return failedReply('reset', String(error));
  }
}
