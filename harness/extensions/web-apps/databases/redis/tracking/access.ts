import { wordSet } from '../../../../../support/word-set.ts';
import type { Statement } from '../../statements/exchange.ts';
import { noAccess, readsAll, usesSession, writesAll } from '../../tracking/access.ts';
import { tableOfChannel } from '../../tracking/messages.ts';
import type { Access } from '../../tracking/tracked-database.ts';

type Integer = number | string;
/** An entry of the reply to `COMMAND`. Since Redis 7, the tenth element lists the subcommands. */
export type CommandInfo = readonly [
  name: string,
  arity: Integer,
  flags: readonly string[],
  firstKey: Integer,
  lastKey: Integer,
  step: Integer,
  ...rest: unknown[],
];

const inert = wordSet(`multi discard unwatch auth hello client info script ping echo quit reset time command config
  readonly readwrite role cluster wait waitaof pubsub subscribe psubscribe ssubscribe unsubscribe
  punsubscribe sunsubscribe`);
/** Scripts can touch keys that they do not declare. Before Redis 7, no flag marks the blocking commands. */
const unbounded = /^(eval|fcall|exec$|b[lrz])/;

export function redisAccess(commands: readonly CommandInfo[]): (statement: Statement) => Access {
  const all = commands.flatMap((command) => [command, ...((command[9] ?? []) as CommandInfo[])]);
  const byName = new Map(all.map((command) => [command[0].toLowerCase(), command]));
  return ({ text, parameters }) => {
    const name = text.toLowerCase();
    if (inert.has(name)) return noAccess;
    if (name === 'select') return usesSession;
    if (name === 'publish' || name === 'spublish')
      return { kind: 'write', reads: [], writes: [tableOfChannel('PUBLISH', String(parameters[0]))] };
    const command = byName.get(`${name}|${String(parameters[0]).toLowerCase()}`) ?? byName.get(name);
    if (command === undefined || unbounded.test(name)) return writesAll;
    const flags = command[2];
    const first = Number(command[3]);
    const last = Number(command[4]);
    const step = Number(command[5]);
    const isRead = flags.includes('readonly') || name === 'watch';
    if (first === 0 || flags.includes('movablekeys')) return isRead ? readsAll : writesAll;
    const keys = parameters
      .slice(first - 1, last < 0 ? parameters.length + last + 1 : last)
      .filter((_, at) => at % step === 0)
      .map(String);
    return { kind: isRead ? 'read' : 'write', reads: keys, writes: isRead ? [] : keys };
  };
}
