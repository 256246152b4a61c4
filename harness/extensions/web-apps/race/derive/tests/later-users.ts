/** A test often creates its second user after the first one's request. A race between them needs both in one state. */
import { type Buckets, onlyIn } from '../../../databases/tracking/contents.ts';
import type { TrackedDatabase } from '../../../databases/tracking/tracked-database.ts';
import { credentialsOf } from '../script/sessions.ts';
import { maxPredecessors, type TestRequest, testOf } from './selection.ts';
import type { State } from './states.ts';

/** The state of the request `at`, with the rows that its test inserted before the next request of another user. */
export function stateWithLaterUser(
  requests: readonly TestRequest[],
  at: number,
  databases: ReadonlyMap<string, TrackedDatabase>,
): State | undefined {
  const { state, exchange, observation } = requests[at]!;
  const following = requests
    .slice(at, at + 1 + maxPredecessors)
    .filter((one) => testOf(one.state, one.observation.test) === testOf(state, observation.test));
  const next = following.findIndex((one) => `${credentialsOf(one.exchange)}` !== `${credentialsOf(exchange)}`);
  if (next < 0) return undefined;

  const later = following[next]!.state;
  const changes = new Set(following.slice(0, next).flatMap((one) => [...one.observation.changes]));
  let { data } = state;
  for (const [role, contents] of Object.entries(state.data))
    for (const [table, buckets] of contents) {
      // The test's new rows could not be told from those of the requests.
      if (!later.filled.has(`${role}/${table}`) || changes.has(`insert ${table.replaceAll(/.*\.|"/g, '')}`)) continue;
      const added = newRows(buckets, later.data[role]!.get(table) ?? [], (image) => {
        const row = databases.get(role)!.contents.namedRow(table, image);
        return row.id ?? Object.values(row)[0];
      });
      if (added.length === 0) continue;
      const [first = [], ...rest] = buckets;
      data = { ...data, [role]: new Map(data[role]).set(table, [[...first, ...added], ...rest]) };
    }
  return data === state.data ? undefined : { ...state, data };
}

/** A row whose key is that of a vanished row was only updated. */
function newRows(before: Buckets, after: Buckets, keyOf: (image: string) => unknown): string[] {
  const old = new Set(onlyIn(before, after));
  const changed = onlyIn(after, before).filter((image) => !old.delete(image));
  const vanished = new Set(Array.from(old, keyOf));
  return changed.filter((image) => !vanished.has(keyOf(image)));
}
