/** Events that belong to no operation: those of the nemesis, and the evaluations of invariants. */
import { isNemesis, type LooseEvent } from './event.ts';
import type { History, NamedEvent } from './history.ts';

/** The process of the events that record evaluations of invariants. */
export const invariantProcess = 'invariant';

type Origin = Pick<LooseEvent, 'process' | 'type'>;

export const isEvaluation = ({ process, type }: Origin): boolean => process === invariantProcess && type === 'info';

/** Every other event is a client's. */
export const isNamedEvent = (event: Origin): boolean => isNemesis(event.process) || isEvaluation(event);

/** The named events that may describe faults. */
export const faultEvents = ({ named }: Pick<History, 'named'>): readonly NamedEvent[] =>
  named.some(isEvaluation) ? named.filter((event) => !isEvaluation(event)) : named;
