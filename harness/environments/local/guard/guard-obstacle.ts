import { buildTracer } from '../../tracer/build.ts';

/** Resolves to the reason that this machine cannot guard a process, if any. */
export const guardObstacle = (): Promise<string | undefined> =>
  buildTracer().then(
    () => undefined,
    ({ message }: Error) => message,
  );
