import type { Json } from '../../contract/json.ts';
import { Fields } from '../../kit/node/fields.ts';
import type { Command } from './commands.ts';

/** A client request: relay a command to all stores, or read or write a resource on this node. */
export type Request =
  | { readonly kind: 'command'; readonly command: Command }
  | { readonly kind: 'read'; readonly resource: string }
  | { readonly kind: 'write'; readonly resource: string; readonly value: Json };

/** Returns undefined for an unknown operation. Throws Malformed if the body is invalid. */
export function parseRequest(operation: string, body: unknown, maxTtlMs: number): Request | undefined {
  const fields = new Fields(body);
  const request = requestIn(operation, fields, maxTtlMs);
  if (request !== undefined) fields.end();
  return request;
}

function requestIn(operation: string, fields: Fields, maxTtlMs: number): Request | undefined {
  switch (operation) {
    case 'set':
    case 'extend': {
      const lock = fields.name('lock');
      const value = fields.name('value');
      const ttlMs = fields.integer('ttlMs', 1, maxTtlMs);
      return { kind: 'command', command: { kind: operation, lock, value, ttlMs } };
    }
    case 'delete':
      return { kind: 'command', command: { kind: 'delete', lock: fields.name('lock'), value: fields.name('value') } };
    case 'read':
      return { kind: 'read', resource: fields.name('resource') };
    case 'write':
      return { kind: 'write', resource: fields.name('resource'), value: fields.json('value') };
    default:
      return undefined;
  }
}
