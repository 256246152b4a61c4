const namesIn = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((name) => typeof name === 'string') : [];

/** The level that was checked and the strongest that held, from the details of a finding; undefined for other checkers. */
export function describeLevels(details: Readonly<Record<string, unknown>> | undefined): string | undefined {
  const strongest = namesIn(details?.strongest);
  if (typeof details?.isolation !== 'string') return undefined;
  const checked = `Isolation level checked: ${details.isolation}.`;
  if (strongest.length === 0) return `${checked} No level was shown to hold.`;
  return `${checked} Strongest that held: ${strongest.join(', ')}.`;
}
