/** Refuses what would run or wait outside the simulation. This applies to clients too. */
// Not execa: this file patches the module, and starts nothing.
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import { patchFunction } from './copies.ts';

function refuseCalls(target: object, module: string, names: readonly string[], what: string, advice: string): void {
  for (const name of names) patchFunction(target, name, (owner) => owner.refuse(`${what} (${module}.${name})`, advice));
}

export function refuseApis(): void {
  const starters = ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork'];
  const ofChildren = ['starts a child process', 'skip that call in tests (a node may fork a Node.js script)'] as const;
  const ofUdp = ['uses UDP', 'use TCP or skip that call in tests'] as const;
  refuseCalls(childProcess, 'child_process', starters, ...ofChildren);
  // For references that were taken before the patch, and for promisified functions.
  refuseCalls(childProcess.ChildProcess.prototype, 'child_process', ['spawn'], ...ofChildren);
  refuseCalls(dgram, 'dgram', ['createSocket'], ...ofUdp);
  refuseCalls(dgram.Socket.prototype, 'dgram.Socket', ['bind'], ...ofUdp);
}
