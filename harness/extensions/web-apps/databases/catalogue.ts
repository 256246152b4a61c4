/** The shared code reaches the decoder, the tracking and the dialect of a database only through this table. */
import type { ServiceKind } from '../../../../system-under-test/contract/service.ts';
import { servers } from '../../../environments/services/catalogue.ts';
import type { ExistingDialect } from './existing-dialect.ts';
import { MysqlDecoder } from './mysql/decoder.ts';
import { existing as existingMysql } from './mysql/existing.ts';
import { PostgresDecoder } from './postgres/decoder.ts';
import { existing as existingPostgres } from './postgres/existing.ts';
import { RedisDecoder } from './redis/decoder.ts';
import type { Decoder, DecoderSink } from './statements/decoder.ts';
import type { Protocol } from './statements/exchange.ts';
import type { TrackedServer } from './tracking/admin-session.ts';
import type { TrackedDatabase } from './tracking/tracked-database.ts';

export interface DatabaseProtocol {
  createDecoder(sink: DecoderSink): Decoder;
  /** Imports the tracking, which only races need. */
  tracking(): Promise<{ track(server: TrackedServer): TrackedDatabase & { start(): Promise<void> } }>;
  /** Absent if a role cannot have a `url`. */
  readonly existing?: ExistingDialect;
}

const protocols: Readonly<Record<Exclude<Protocol, 'http'>, DatabaseProtocol>> = {
  postgres: {
    createDecoder: (sink) => new PostgresDecoder(sink),
    tracking: () => import('./postgres/tracking/server.ts'),
    existing: existingPostgres,
  },
  mysql: {
    createDecoder: (sink) => new MysqlDecoder(sink),
    tracking: () => import('./mysql/tracking/dialect.ts'),
    existing: existingMysql,
  },
  redis: {
    createDecoder: (sink) => new RedisDecoder(sink),
    tracking: () => import('./redis/tracking/tracked-redis.ts'),
  },
};

export const databaseOf = (kind: ServiceKind): DatabaseProtocol => protocols[servers[kind].protocol];
