/** Finds the signs in a mock's journal that it does not do what its author meant. */
import type { JournalEntry } from './journal.ts';

const maxExamples = 3;

const requests = (count: number): string => `${count} ${count === 1 ? 'request' : 'requests'}`;

/** Describes a request that may have had an effect on the real service, but that no invariant can see. */
export function unrecordedCall(role: string, entries: readonly JournalEntry[]): string | undefined {
  for (const entry of entries) {
    if (entry.kind === 'failed') return `mock '${role}' lost a call, because a template of '${entry.route}' failed`;
    if (entry.kind === 'unmatched' && !/^(GET|HEAD|OPTIONS) /.test(entry.request))
      return `mock '${role}' lost a call, because it has no route for ${entry.request}`;
  }
  return undefined;
}

export function mockNotes(role: string, entries: readonly JournalEntry[]): string[] {
  const ofKind = <Kind extends JournalEntry['kind']>(kind: Kind) =>
    entries.filter((entry): entry is Extract<JournalEntry, { kind: Kind }> => entry.kind === kind);
  const calls = ofKind('call');
  const unmatched = ofKind('unmatched');
  const failed = ofKind('failed');
  const notes: string[] = [];
  if (unmatched.length > 0) {
    const distinct = [...new Set(unmatched.map(({ request }) => request))];
    const examples = [...distinct.slice(0, maxExamples), ...(distinct.length > maxExamples ? ['…'] : [])];
    notes.push(
      `${requests(unmatched.length)} matched no route and got a 404: ${examples.join(', ')}. Invariants do not see them; add or correct a route`,
    );
  }
  if (failed.length > 0)
    notes.push(`${requests(failed.length)} got a 500: a template of '${failed[0]!.route}' failed: ${failed[0]!.error}`);
  if (entries.length === 0) notes.push('it received no request; check that the application uses its address');
  const routeOf = (number: number): string => calls[number - 1]!.call.route;
  const settled = new Set(ofKind('delivered').map(({ number }) => routeOf(number)));
  for (const { number, status } of ofKind('rejected')) {
    if (settled.has(routeOf(number))) continue;
    settled.add(routeOf(number));
    const { to, request } = calls[number - 1]!.webhook!;
    notes.push(
      `'${to}' accepted no webhook of '${routeOf(number)}': ${request.method} ${request.path} got HTTP ${status}`,
    );
  }
  return notes.map((note) => `mock '${role}': ${note}`);
}
