import type { Environment } from '../environment.ts';

export function composeEnvironment(_notify: (line: string) => void): Environment {
  throw new Error('not written yet');
}
