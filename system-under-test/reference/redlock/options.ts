import type { OptionDeclaration } from '../../contract/options.ts';
import { oneOf, requireKnown, wholeNumber } from '../../kit/node/options.ts';

/** Options for `--option name=value`. */
export const optionDeclarations = {
  persistence: {
    summary: 'whether a store writes locks to disk before it responds',
    default: 'none',
    values: ['none', 'always'],
    worthTrying: ['none', 'always'],
  },
  restart: {
    summary: 'whether a restarted store stays unavailable until every lock that it may have lost has expired',
    default: 'delayed',
    values: ['delayed', 'immediate'],
    worthTrying: ['delayed', 'immediate'],
  },
  stores: {
    summary: 'independent stores, a majority of which grants a lock; or one master with asynchronous replicas',
    default: 'independent',
    values: ['independent', 'replicated'],
  },
  'max-ttl-ms': { summary: 'maximum TTL of a lock, in milliseconds', default: '2000' },
  'timeout-ms': {
    summary: 'how long a client waits for each store, in milliseconds',
    default: '200',
    worthTrying: ['100', '200'],
  },
} as const satisfies Record<string, OptionDeclaration>;

export interface RedlockOptions {
  readonly persistence: 'none' | 'always';
  readonly restart: 'delayed' | 'immediate';
  readonly stores: 'independent' | 'replicated';
  readonly maxTtlMs: number;
  readonly storeTimeoutMs: number;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): RedlockOptions {
  requireKnown(given, optionDeclarations);
  return {
    persistence: oneOf('persistence', given, optionDeclarations.persistence),
    restart: oneOf('restart', given, optionDeclarations.restart),
    stores: oneOf('stores', given, optionDeclarations.stores),
    maxTtlMs: wholeNumber('max-ttl-ms', given, optionDeclarations),
    storeTimeoutMs: wholeNumber('timeout-ms', given, optionDeclarations),
  };
}
