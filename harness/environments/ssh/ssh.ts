import type { Environment } from '../environment.ts';

export function sshEnvironment(_notify: (line: string) => void): Environment {
  throw new Error('not written yet');
}
