import { parseJson } from '../tables/exact-number.ts';

/** Matches strings, which are left unchanged, and trailing commas. */
const stringsAndTrailingCommas = /("(?:[^"\\]|\\.)*")|,(?=\s*(?:[}\]]|$))/g;

/**
 * Parses JSON, tolerating trailing commas.
 *
 * @throws SyntaxError from `JSON.parse` on the original text
 */
export function parseLoosely(text: string): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    try {
      return parseJson(text.replace(stringsAndTrailingCommas, '$1'));
    } catch {
      // biome-ignore lint/style/useErrorCause: the first error describes the text as it was written
      throw error;
    }
  }
}

/** True for a comment or a Markdown code fence. */
export const isCommentLine = (line: string): boolean => /^\s*(?:\/\/|#|```)/.test(line);
