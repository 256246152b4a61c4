import { patchStandardStreams } from './standard-streams.ts';

export function patchBuiltins(): void {
  patchStandardStreams();
}
