interface Bar<State> {
  readonly what: State;
  readonly label?: string | undefined;
}

/** What a legend calls each state of these bars, in the order of their first appearance. */
export function stateNamesOf<State extends string>(bars: readonly Bar<State>[]): Map<State, string> {
  // A node that is down may also have crashed, or have been stopped with SIGTERM.
  const ways = new Set(bars.flatMap(({ what, label = what }) => (what === 'killed' ? [label] : [])));
  const names = new Map([
    ['cut off', 'partitioned'],
    ['killed', [...ways].join(' or ')],
  ]);
  return new Map(bars.map(({ what }) => [what, names.get(what) ?? what]));
}
