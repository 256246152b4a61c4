/** A published message counts as a new row. */
import type { RowChange } from '../../checker/outcome.ts';

type Command = 'PUBLISH' | 'NOTIFY';

export interface Message {
  readonly channel: string;
  readonly message: string;
}

const firstWord = /^(?![a-f]{6})[A-Za-z][a-z]{2,}([A-Z][a-z]{2,})*([^A-Za-z\d]|$)/;

/** Any later part of a channel may be generated, so only its first word names the table, as in `PUBLISH order:*`. */
export function tableOfChannel(command: Command, channel: string): string {
  const mayBeToken = /^(?=[\w-]*[A-Z])[\w-]{16}/.test(channel);
  const start = mayBeToken ? '' : (firstWord.exec(channel)?.[0] ?? '');
  return `${command} ${start === channel ? channel : `${start}*`}`;
}

export const rowsOfMessages = (role: string, command: Command, messages: readonly Message[]): RowChange[] =>
  messages.map((one) => ({ role, table: tableOfChannel(command, one.channel), after: { ...one } }));
