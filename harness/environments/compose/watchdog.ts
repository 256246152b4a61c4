/** A detached process that releases a Compose project if its harness dies, which closes this process's stdin. */
import { once } from 'node:events';
import { engine } from '../engine/engine.ts';
import { readState } from './project-state.ts';
import { release } from './release.ts';

const path = process.argv[2]!;
// A CI runner that cancels a job signals all of its processes.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => undefined);
await once(process.stdin.resume(), 'close');
const state = readState(path);
if (state !== undefined) await release(await engine(), path, state);
