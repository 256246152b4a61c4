import type { Action, ActionOf } from '../../nemesis/actions/action.ts';
import { percent } from '../../nemesis/actions/wording.ts';
import { formatList } from './grammar.ts';

type ConnectionAction = ActionOf<'lose-replies'> | ActionOf<'reset-connections'>;

export const isOnConnections = (action: Action | undefined): action is ConnectionAction =>
  action?.kind === 'lose-replies' || action?.kind === 'reset-connections';

/** `the connections from app1 and app2 to db1` */
export function describeConnections(actions: readonly Action[]): string {
  const links = actions.filter(isOnConnections).flatMap((action) => action.links);
  const endsAt = (end: 0 | 1): string => formatList([...new Set(links.map((link) => link[end]))].sort());
  const from = endsAt(0);
  const to = endsAt(1);
  return from === to ? `the connections between ${from}` : `the connections from ${from} to ${to}`;
}

/** Completes "the connections are …". */
export const describeDisruption = (action: ConnectionAction): string =>
  action.kind === 'lose-replies' ? `losing ${percent(action.share)} of replies` : 'being reset';

/** Completes "the node is …". */
export const describeDisruptedNode = (action: ConnectionAction): string =>
  action.kind === 'lose-replies' ? describeDisruption(action) : 'having its connections reset';

/** For a narrow bar of a timeline. */
export const disruptionLabel = ({ kind }: ConnectionAction): string =>
  kind === 'lose-replies' ? 'lost replies' : 'connection resets';
