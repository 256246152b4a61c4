/** Shortens a line to about `maxLength` characters, and keeps the place where the pattern matches. */
export function excerptAround(line: string, pattern: RegExp, maxLength: number): string {
  if (line.length <= maxLength) return line;
  const match = pattern.exec(line);
  const context = Math.max(0, maxLength - (match?.[0].length ?? 0));
  const start = Math.max(0, Math.min((match?.index ?? 0) - Math.floor(context / 4), line.length - maxLength));
  const end = start + maxLength;
  return `${start > 0 ? '…' : ''}${line.slice(start, end)}${end < line.length ? '…' : ''}`;
}
