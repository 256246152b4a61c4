import type { Role } from '../../../system-under-test/contract/topology.ts';
import type { Decoder, DecoderSink } from './decoder.ts';
import type { Protocol } from './exchange.ts';
import { HttpDecoder } from './http.ts';
import { MysqlDecoder } from './mysql.ts';
import { PostgresDecoder } from './postgres.ts';
import { RedisDecoder } from './redis.ts';

const decoders = { postgres: PostgresDecoder, mysql: MysqlDecoder, redis: RedisDecoder, http: HttpDecoder };

export const createDecoder = (protocol: Protocol, sink: DecoderSink): Decoder => new decoders[protocol](sink);

export const hasProtocol = (role: Role | undefined): role is Role =>
  role?.service !== undefined || role?.recordedCalls !== undefined;

/** For a `service` or a mock. */
export function protocolOf({ service }: Role): Protocol {
  return service === undefined ? 'http' : service.kind === 'valkey' ? 'redis' : service.kind;
}
