/** sqlcommenter's tags: a comment of URL-encoded `key='value'` pairs at the end or the start of a statement. */
import { unescape as urlDecoded } from 'node:querystring';

const pair = /([\w%.-]{1,100})='((?:[^'\\]|\\.)*)'/g;
/** They identify one request, not its code. */
const ofTracing = new Set(['traceparent', 'tracestate']);
const maxCommentLength = 2000;

export function tagsIn(sql: string): Record<string, string> | undefined {
  const last = /^\/\*(.*)\*\/[\s;]*$/s.exec(sql.slice(sql.lastIndexOf('/*')))?.[1];
  const first = /^\s*\/\*(.*?)\*\//s.exec(sql)?.[1];
  const comment = [last, first].find(
    (text) => text !== undefined && text.length <= maxCommentLength && /^[\s,]*$/.test(text.replaceAll(pair, '')),
  );
  const tags = [...(comment ?? '').matchAll(pair)]
    .filter(([, key]) => !ofTracing.has(key!))
    .map(([, key, value]) => [urlDecoded(key!), urlDecoded(value!.replaceAll("\\'", "'"))]);
  return tags.length === 0 ? undefined : Object.fromEntries(tags);
}
