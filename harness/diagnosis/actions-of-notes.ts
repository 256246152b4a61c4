import type { Action, UntimedAction } from '../../nemesis/actions/action.ts';
import type { Json } from '../../nemesis/fault.ts';
import { faultKindNamed } from '../../nemesis/faults/catalogue.ts';
import { perNode } from '../../nemesis/faults/kind.ts';
import { allLinks, split } from '../../nemesis/faults/partition-shapes.ts';
import { type MinorityFault, progressTestFault } from '../../nemesis/minority.ts';
import { type Injection, isPlayed, type NoteValue } from '../store/schedule/notes.ts';
import { nsPerMs } from '../support/time.ts';

type Fields = { readonly [name: string]: Json };

/**
 * Reconstructs fault actions from the targets in the nemesis notes, for a history that has no schedule. The notes of a
 * scenario record only its name, so it yields no actions.
 */
export function actionsOfNotes(injections: readonly Injection[], nodes: readonly string[], span: Span): Action[] {
  const atMs = (ns: number): number => (ns - span.beganNs) / nsPerMs;
  return injections.flatMap((injection) => {
    const times = { atMs: atMs(injection.fromNs), untilMs: atMs(injection.toNs ?? span.endNs) };
    // A replay names its notes after the kind of action.
    const origin = isReplayed(injection) ? {} : { fault: injection.fault };
    return actionsOfInjection(injection, nodes).map((done): Action => ({ ...done, ...times, ...origin }));
  });
}

interface Span {
  readonly beganNs: number;
  readonly endNs: number;
}

const isReplayed = ({ startNotes }: Injection): boolean => isPlayed(startNotes[0]);

function actionsOfInjection(injection: Injection, nodes: readonly string[]): readonly UntimedAction[] {
  const { fault, startNotes } = injection;
  const value = (startNotes[0]?.value ?? {}) as NoteValue & Fields;
  if (fault === progressTestFault) return minorityOutageActions(value, nodes);
  const target = value.target as Fields | undefined;
  if (target === undefined || target === null || typeof target !== 'object') return [];
  // A replay records the action itself as the target.
  if (isReplayed(injection)) return [{ kind: fault, ...target } as unknown as UntimedAction];
  return faultKindNamed(fault)?.actionsOf?.(target) ?? [];
}

/** The actions of the progress test; see `nemesis/minority.ts`. */
function minorityOutageActions({ outage, nodes: some }: Fields, nodes: readonly string[]): readonly UntimedAction[] {
  if (!Array.isArray(some)) return [];
  const names = some as readonly string[];
  const cut = (links: ReturnType<typeof allLinks>): readonly UntimedAction[] => [
    { kind: 'cut', links: links.map(({ from, to }) => [from, to] as const) },
  ];
  switch (outage as MinorityFault) {
    case 'dead':
      return perNode(some, (node) => ({ kind: 'kill', node }));
    case 'stopped':
      return perNode(some, (node) => ({ kind: 'pause', node }));
    case 'cut-off':
      return cut(split(nodes, names));
    case 'deaf':
      return cut(allLinks(nodes).filter(({ to }) => names.includes(to)));
    case 'mute':
      return cut(allLinks(nodes).filter(({ from }) => names.includes(from)));
    case 'new':
      return [...cut(split(nodes, names.slice(0, 1))), ...perNode(some.slice(1), (node) => ({ kind: 'kill', node }))];
    default:
      return [];
  }
}
