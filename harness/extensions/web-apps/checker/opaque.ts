/** Finds the stored values that renaming may hide a wrong content in, such as encrypted ones. */
import type { Baseline } from './baseline.ts';
import { itemOfResponse, itemOfRow, type Leaf, leavesOf } from './items.ts';
import type { Outcome, RowChange } from './outcome.ts';
import { Tokenizer } from './tokens.ts';

export interface OpaqueValue {
  readonly change: RowChange;
  readonly location: string;
  readonly column: string;
}

/** A UUID has no content, and a password hash has none that a request could read and update. */
const withoutContent =
  /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$|^(\$(2[abxy]|argon2|scrypt|pbkdf2|P\$|wp\$)|pbkdf2|argon2)/i;

/** Generated words that no sequence explains, and that no response hands out as an id or a token. */
export function opaqueValuesIn(outcome: Outcome, { generated, ignored }: Baseline): OpaqueValue[] {
  const tokenizer = new Tokenizer(outcome);
  const generatedIn = ({ location, value }: Leaf): string[] =>
    (generated.renamed.has(location) && value !== null ? tokenizer.tokensOf(String(value)) : [])
      .filter(({ kind, text }) => kind === 'word' && generated.has(location, text))
      .map(({ text }) => text);
  const inResponses = outcome.responses.flatMap((one, at) => (one ? leavesOf(itemOfResponse(one, at)) : []));
  const explained = new Set([...tokenizer.ids, ...inResponses.flatMap(generatedIn)]);
  const isOpaque = (leaf: Leaf): boolean =>
    !withoutContent.test(String(leaf.value)) &&
    generatedIn(leaf).some((word) => !explained.has(word) && !withoutContent.test(word));
  return outcome.changes.flatMap((change) => {
    if (change.after === undefined) return [];
    const item = itemOfRow(change, change.after);
    const locations = new Set(
      leavesOf(item, ignored)
        .filter(isOpaque)
        .map(({ location }) => location),
    );
    return Array.from(locations, (location) => ({
      change,
      location,
      column: location.slice(item.subject.length + 1).split('.')[0]!,
    }));
  });
}
