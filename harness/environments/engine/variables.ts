/** Parses entries of the form NAME=VALUE. */
export function variablesIn(entries: readonly string[] | null | undefined): Record<string, string> {
  const pairs = (entries ?? []).map((entry) => entry.split('='));
  return Object.fromEntries(pairs.flatMap(([name, ...value]) => (name ? [[name, value.join('=')]] : [])));
}

export const entriesOf = (variables: Readonly<Record<string, string>>): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${value}`);
