/** The container's end of `ContainerRpc`. */
import { createInterface } from 'node:readline';

export interface RpcCall {
  readonly id: number;
  readonly method: string;
  readonly with: readonly unknown[];
}

export type RpcResponse =
  | { readonly kind: 'answer'; readonly id: number; readonly value?: unknown }
  | { readonly kind: 'refusal'; readonly id: number; readonly why: string };

export const messagePrefix = 'faultline-message ';

export const writeMessage = (message: object): void =>
  void process.stdout.write(`${messagePrefix}${JSON.stringify(message)}\n`);

/** Serves the calls on stdin with the methods of `api`. */
export function serve(
  api: object,
  onDisconnect: () => void,
  send: (response: RpcResponse) => void = writeMessage,
): void {
  const handle = async ({ id, method, with: args }: RpcCall): Promise<void> => {
    try {
      send({ kind: 'answer', id, value: await Reflect.apply(Reflect.get(api, method), api, args) });
    } catch (error) {
      send({ kind: 'refusal', id, why: error instanceof Error ? error.message : String(error) });
    }
  };
  process.stdout.on('error', onDisconnect);
  createInterface({ input: process.stdin })
    .on('line', (line) => void handle(JSON.parse(line) as RpcCall))
    .on('close', onDisconnect);
}
