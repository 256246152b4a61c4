const printed = new Set<string>();

/** Reports a part of a user's definition that has no effect. It is not an error, because the rest still works. */
export function warnOnce(message: string): void {
  if (printed.has(message)) return;
  printed.add(message);
  process.stderr.write(`faultline: warning: ${message.replaceAll(/\p{Cc}/gu, ' ')}\n`);
}
