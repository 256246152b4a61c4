/**
 * The known name that `name` probably misspells: it differs in case, or by one added, missing, replaced or transposed
 * letter. Names of one or two letters resemble too much to be suggested.
 */
export function misspelledName(name: string, known: Iterable<string>): string | undefined {
  const lower = name.trim().toLowerCase();
  return Array.from(known).find((other) => other === lower || (other.length > 2 && isOneEditApart(lower, other)));
}

function isOneEditApart(a: string, b: string): boolean {
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const x = a.slice(same);
  const y = b.slice(same);
  const isTransposed = x[0] === y[1] && x[1] === y[0] && x.slice(2) === y.slice(2);
  return isTransposed || x.slice(1) === y.slice(1) || x.slice(1) === y || x === y.slice(1);
}
