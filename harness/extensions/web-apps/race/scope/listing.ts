import { formatList } from '../../../../diagnosis/grammar.ts';
import { count } from '../../../../support/format.ts';

/** Formats the names of keys, tables or files. Empty if there are none. */
export type Listing = (names: readonly string[]) => string;

const maxNames = 5;
/** Each execution has other ids, and some are credentials. */
const generated = /(?=[a-z-]{0,40}\d)[a-z\d-]{16,}|(?<![a-z\d])\d+(?![a-z\d])/gi;

export const listing =
  (redact: (text: string) => string): Listing =>
  (names) => {
    const all = [...new Set(names.map((name) => redact(name).replaceAll(generated, '*')))];
    const rest = all.length > maxNames ? [`${count(all.length - maxNames)} more`] : [];
    return all.length === 0 ? '' : formatList([...all.slice(0, maxNames), ...rest]);
  };

export const phrase = (head: string, list: string): string[] => (list === '' ? [] : [`${head} ${list}`]);
