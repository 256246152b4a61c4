/** Common mistakes must be type errors: `npm run types` fails if one of these lines compiles. */
import {
  type ComposeProject,
  checkObject,
  defineConfig,
  defineFault,
  defineSystem,
  defineWorkload,
  run,
} from 'faultline';

const start = () => ['./server'];
const connect = async () => ({ get: async (key: string) => key.length, put: (value: number) => value });

defineSystem({
  name: 'right',
  start: ({ port, peers }) => ['./server', port, ...peers],
  connect,
  close: (client) => client.put(1),
  status: async (client) => ({ leads: (await client.get('leader')) > 0 }),
  operations: { read: (client, { key }) => client.get(key), write: (client, { value }) => client.put(Number(value)) },
});

// @ts-expect-error: a system needs a way to connect
defineSystem({ name: 'unconnected', start, operations: {} });

// @ts-expect-error: and a way to start
defineSystem({ name: 'unstarted', connect, operations: {} });

// @ts-expect-error: there is no operation of this name
defineSystem({ name: 'misspelt', start, connect, operations: { raed: () => 1 } });

// @ts-expect-error: a compare-and-set must return whether it succeeded
defineSystem({ name: 'wrong-answer', start, connect, operations: { cas: () => 'OK' } });

// @ts-expect-error: a read must return a value
defineSystem({ name: 'no-answer', start, connect, operations: { read: async () => undefined } });

// @ts-expect-error: its client has no such method
defineSystem({ name: 'wrong-client', start, connect, operations: { read: (client) => client.fetch() } });

// @ts-expect-error: a read has no value
defineSystem({ name: 'wrong-argument', start, connect, operations: { read: (_, { value }) => value } });

// @ts-expect-error: a token is a number or a string
defineSystem({ name: 'wrong-token', start, connect, operations: { acquire: () => ({ token: true }) } });

// @ts-expect-error: a command is a list
defineSystem({ name: 'wrong-command', start: { command: './server' }, connect, operations: {} });

// @ts-expect-error: a project may have a port for each service
export const portOf = ({ port = 8080 }: ComposeProject): number => port;

// @ts-expect-error: a listed system must come from defineSystem
defineConfig({ systems: [{ name: 'plain', start, connect, operations: {} }] });

// @ts-expect-error: a workload has checkers
defineWorkload({ name: 'unjudged', operations: ['read'], load: () => undefined as never });

// @ts-expect-error: a fault needs `holds`
defineFault({ name: 'unmeasured', summary: 'nobody sees it', inject: start, heal: start });

// @ts-expect-error: a system needs operations or requests
defineSystem({ name: 'idle', start });

const application = defineSystem({
  name: 'application',
  start,
  requests: { book: ({ http, randomInt }) => http({ method: 'POST', path: `/seats/${randomInt(1, 9)}` }) },
  invariants: { 'no seat is sold twice': async ({ http }) => (await http({ path: '/twice' })).body },
});
export const withoutWorkload = () => run({ system: application });

/** As another version of fast-check declares it. */
declare class ForeignArbitrary<Value> {
  private readonly own: string;
  generate(random: { readonly foreign: true }, biasFactor: number | undefined): { readonly value: Value };
}
declare const foreign: { readonly text: ForeignArbitrary<'a' | 'b'>; readonly number: ForeignArbitrary<number> };
const create = () => new Map<string, number>();

export const mixed = () => checkObject({ create, operations: { get: [foreign.text] } });

// @ts-expect-error: the argument is a string
export const wrongArgument = () => checkObject({ create, operations: { get: [foreign.number] } });
