import assert from 'node:assert/strict';
import { generators } from 'faultline';

export type { Leases } from 'faultline';

for (const name of ['withRest'] as const) assert.notEqual(generators[name], undefined, name);
