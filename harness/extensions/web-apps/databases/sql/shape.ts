/** A statement without its values and comments. Stored orders and the keys of races are digests of it, so it must stay as it is. */
import {
  contentOf,
  joined,
  type Syntax,
  type Token,
  tokensOf,
  wordOf,
} from '../../../../environments/services/drivers/sql-tokens.ts';

/** Numbers, placeholders, and the names of savepoints and cursors. */
const generated = /(?<![\w"`])[-$]?\d[\w.]*|(?<=(?:savepoint|^declare|^fetch [\w ]{0,20}from) )\S+/gi;
const maxLength = 20_000;

export function shapeOf(tokens: readonly Token[], syntax: Syntax): string {
  return withoutStrings(tokens, syntax)
    .replaceAll(/\s+/g, ' ')
    .replaceAll(generated, '?')
    .replaceAll(/\?(, ?\?)+/g, '?')
    .slice(0, maxLength);
}

function withoutStrings(tokens: readonly Token[], syntax: Syntax): string {
  return joined(tokens, (token) => {
    const { source } = token;
    if (wordOf(token) !== "'") return source;
    if (!source.startsWith('$')) return /^e/i.test(source) ? `${source[0]}?` : '?';
    // Dollar quotes usually enclose code, as in DO.
    const tag = source.slice(0, source.indexOf('$', 1) + 1);
    const body = contentOf(token, syntax);
    const code = withoutStrings([...tokensOf(body, syntax)], syntax);
    return `${tag}${/^\s/.test(body) ? ' ' : ''}${code}${/\s/.test(body.at(-1) ?? '') ? ' ' : ''}${tag}`;
  });
}
