import { constants } from 'node:os';
import type { Interceptor } from './tracer.ts';

/** A process that a node's program has started, and that died of a signal such as SIGSEGV. See `native/crashes.c`. */
export interface ChildCrash {
  /** As the kernel has it: at most 15 bytes. */
  readonly name: string;
  readonly signal: string;
}

/** A master may restart a crashing worker without any delay. */
export const maxChildCrashes = 10_000;

const signalName = (number: number): string =>
  Object.entries(constants.signals).find(([, value]) => value === number)?.[0] ?? `signal ${number}`;

/** Intercepts no call. */
export const crashWatch = (listener: (crash: ChildCrash) => void): Interceptor => ({
  rules: [],
  onStart: () => undefined,
  onCrash: ({ path, result }) => listener({ name: path, signal: signalName(result) }),
});
