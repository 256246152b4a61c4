import type { Access } from './tracked-database.ts';

export const noAccess: Access = { kind: 'none', reads: [], writes: [] };
export const usesSession: Access = { kind: 'session', reads: [], writes: [] };
export const readsAll: Access = { kind: 'read', reads: ['*'], writes: [] };
export const writesAll: Access = { kind: 'write', reads: [], writes: ['*'] };
