/** LISTEN has no wildcard, so the channels must be found in the code that notifies. Finding too many does no harm. */
import type { Statement } from '../../statements/exchange.ts';

const command =
  /\bnotify\s+(?:"((?:[^"]|"")+)"|([\p{L}_][\p{L}\d_$]*)(?=\s*(?:[,;)]|--|\/\*|$)))|\bexecute\s+(?:format\s*\(\s*)?'notify\b/giu;
const call = /\bpg_notify"?\s*\(\s*(?:(?:'((?:[^']|'')*)'|\$(\d+)|(tg_table_name|tg_argv\[\d+\]))(?:::\w+)?\s*,)?/gi;

/** Undefined stands for a channel that the server computes. The catalog supplies those that a trigger passes. */
export function channelsIn({ text, parameters }: Statement): (string | undefined)[] {
  const ofCommands = Array.from(
    text.matchAll(command),
    ([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain?.replaceAll(/[A-Z]/g, (one) => one.toLowerCase()),
  );
  const ofCalls = [...text.matchAll(call)].flatMap(([, literal, position, ofTrigger]) =>
    ofTrigger ? [] : [literal?.replaceAll("''", "'") ?? parameters[Number(position) - 1]?.toString()],
  );
  return [...ofCommands, ...ofCalls];
}
