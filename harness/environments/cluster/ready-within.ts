import type { System } from '../../../system-under-test/contract/system.ts';

type Limited = Pick<System, 'source' | 'processes' | 'speed' | 'topology'>;

/**
 * Names the field that gives the nodes more time to start, as the user's file spells it. Undefined if there is none, as
 * for a reference system.
 */
export function readyWithinField({ source, processes, topology }: Limited, environment = ''): string | undefined {
  if (['compose', 'ssh'].includes(environment)) return source?.describeField([environment, 'readyWithinSeconds']);
  return processes && source?.describeField(topology === undefined ? ['start', 'readyWithin'] : ['readyWithin']);
}

/** A sentence that continues the message of a timeout, or ''. */
export function slowStartAdvice(system: Limited, environment?: string): string {
  const field = readyWithinField(system, environment);
  const fastClocks = system.speed === undefined ? '' : '. Fast clocks can cause this too: try a lower speed';
  return field === undefined ? fastClocks : `. If the start is only slow, raise ${field}${fastClocks}`;
}
