import type { NamedEvent } from '../../../checkers/history/history.ts';
import { type ActionKind, actionKinds, type DirectedLink, definitionOf } from '../../../nemesis/actions/action.ts';
import { kindsOf } from '../../../nemesis/faults/catalogue.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { hasQuorum, type Loss } from '../../../nemesis/quorum.ts';
import type { FaultWindow } from './fault-windows.ts';
import { isPlayed, type NoteValue, noteOf } from './notes.ts';

interface ReplayedAction {
  readonly kind: string;
  readonly target: string;
  readonly loss: Loss;
}

/**
 * Counts the replayed actions that belong to a fault, and computes their windows. An instantaneous action has no
 * window.
 */
export function replayedFault(
  fault: string,
  notes: readonly NamedEvent[],
  nodes: readonly string[],
): { readonly injections: number; readonly windows: readonly FaultWindow[] } {
  const kinds = kindsOf(fault);
  // A scenario may use any kind of action. The actions of a user-defined fault are not recorded.
  const isScenario = kinds.length === 0 && !isOwnFault(fault);
  const belongs = ({ kind }: ReplayedAction): boolean => isScenario || kinds.includes(kind as ActionKind);
  const windows: FaultWindow[] = [];
  let injections = 0;
  let active: readonly ReplayedAction[] = [];
  let open: Omit<FaultWindow, 'toNs'> | undefined;
  let sinceNs = 0;
  for (const event of notes) {
    const note = noteOf(event);
    if (note === undefined || !isPlayed(event)) continue;
    if (open !== undefined && event.time > sinceNs && hasQuorum(nodes, sumOf(active)))
      open = { ...open, servable: true };
    sinceNs = event.time;
    const action = actionOf(note.name, note.noted);
    if (note.begins) {
      active = [...active, action];
      if (belongs(action)) injections++;
    } else active = without(active, action);
    const isActive = active.some(belongs);
    if (isActive) open ??= { fault, fromNs: event.time, servable: false };
    else if (open !== undefined) {
      if (event.time > open.fromNs) windows.push({ ...open, toNs: event.time });
      open = undefined;
    }
  }
  if (open !== undefined) {
    const servable = open.servable || hasQuorum(nodes, sumOf(active));
    windows.push({ ...open, servable, toNs: Number.POSITIVE_INFINITY });
  }
  return { injections, windows };
}

function actionOf(kind: string, { target }: NoteValue): ReplayedAction {
  const { node, links } = (target ?? {}) as { readonly node?: string; readonly links?: readonly DirectedLink[] };
  const stopsNode = Object.hasOwn(actionKinds, kind) && definitionOf(kind as ActionKind).stopsNode;
  const gone = stopsNode && node !== undefined ? [node] : [];
  return { kind, target: JSON.stringify(target), loss: { gone, cut: kind === 'cut' ? (links ?? []) : [] } };
}

function without(actions: readonly ReplayedAction[], ended: ReplayedAction): readonly ReplayedAction[] {
  const at = actions.findIndex(({ kind, target }) => kind === ended.kind && target === ended.target);
  return actions.filter((_, index) => index !== at);
}

const sumOf = (actions: readonly ReplayedAction[]): Loss => ({
  gone: actions.flatMap(({ loss }) => loss.gone),
  cut: actions.flatMap(({ loss }) => loss.cut),
});
