/** Control characters except tab and line feed, the Unicode line separators, and bidirectional controls. */
const unsafeCharacter = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * The first character of a CI workflow command. GitHub Actions obeys `::name` at the start of a line, even indented.
 * `##[name]` (GitHub Actions), `##vso[` (Azure Pipelines) and `##teamcity[` count anywhere in a line.
 */
const commandAtLineStart = /^([^\S\n]*):(?=:[a-z])/gim;
const commandInLine = /#(?=#(?:vso|teamcity)?\[)/gi;

const unicodeEscape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Makes text from users' data safe for a terminal or a CI log by writing the dangerous characters as `\uXXXX`.
 * Line breaks and tabs stay. Apply it before adding colour. Applying it twice changes nothing, and the output of
 * `JSON.stringify` remains JSON with the same value.
 */
export const printable = (text: string): string =>
  text
    .replaceAll('\r\n', '\n')
    .replace(unsafeCharacter, unicodeEscape)
    .replace(commandAtLineStart, (_, indent: string) => indent + unicodeEscape(':'))
    .replace(commandInLine, unicodeEscape);
