#!/usr/bin/env node
// A proxy for the lin-kv service. `lossy` never replies to half of the updates, which is legal.
// Bug: `seq-kv` uses that service instead, so reads can be stale.
// Once key 5 is in use, `forgets` reads null from key 0, and `refuses` no longer replies for it.
import { on, rpc } from '../../../examples/maelstrom/node.mjs';

const mode = process.argv[2];
let updates = 0;
let newestKey = 0;

for (const type of ['read', 'write', 'cas']) {
  on(type, async (request) => {
    newestKey = Math.max(newestKey, request.key);
    const isOld = request.key === 0 && newestKey >= 5;
    if (isOld && mode === 'forgets') return { value: null };
    if (isOld && mode === 'refuses') await new Promise(() => {});
    const { value } = await rpc(mode === 'seq-kv' ? mode : 'lin-kv', request);
    if (mode === 'lossy' && type !== 'read' && ++updates % 2 === 0) await new Promise(() => {});
    return { value };
  });
}
