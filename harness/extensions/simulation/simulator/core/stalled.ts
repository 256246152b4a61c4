import { EnvironmentError } from '../../../../support/errors.ts';

/** The exit status of a node whose callback never returned. */
export const endlessLoop = 'an endless loop';

/**
 * Only a timeout in real time can interrupt an endless loop. If it interrupts anything else, the run is void: the
 * machine was busy, or the command was suspended.
 */
export class StalledSimulation extends EnvironmentError {}

const maxAttempts = 5;

/** Starts a void run again. Each attempt in a thread has a longer timeout than the last. */
export async function retryStalled<T>(run: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof StalledSimulation) || attempt === maxAttempts) throw error;
    }
  }
}
