const letter = String.raw`[\p{scx=Arab}\p{sc=Hebr}\p{sc=Syrc}\p{sc=Thaa}\p{sc=Nkoo}\p{sc=Adlm}]\p{M}*`;
/** Words with only spaces or joiners between them. Other punctuation may be what separates a key from its value. */
const phrase = new RegExp(String.raw`(${letter}(?:[ \p{Join_Control}]*${letter})*)`, 'u');

export const hasRightToLeft = (text: string): boolean => phrase.test(text);

/** Replaces each right-to-left phrase, and keeps the text between them. */
export const mapPhrases = <Part>(text: string, replace: (phrase: string) => Part): (string | Part)[] =>
  text.split(phrase).map((part, at) => (at % 2 === 0 ? part : replace(part)));

/** For drawings, which have no markup: keeps each phrase in its place with Unicode's isolate characters. */
export const isolated = (text: string): string => mapPhrases(text, (one) => `\u2067${one}\u2069`).join('');
