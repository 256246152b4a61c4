import type { Link } from '../../../nemesis/cluster.ts';
import { type Role, roleOf, routesOf, type Topology } from '../../../system-under-test/contract/topology.ts';
import { MysqlDecoder } from '../mysql/decoder.ts';
import { PostgresDecoder } from '../postgres/decoder.ts';
import { RedisDecoder } from '../redis/decoder.ts';
import type { Decoder, DecoderSink } from '../statements/decoder.ts';
import type { Protocol } from '../statements/exchange.ts';
import { HttpDecoder } from './http.ts';

const decoders = { postgres: PostgresDecoder, mysql: MysqlDecoder, redis: RedisDecoder, http: HttpDecoder };

export const createDecoder = (protocol: Protocol, sink: DecoderSink): Decoder => new decoders[protocol](sink);

/** The routes to services and mocks. */
export const decodableRoutes = (topology: Topology | undefined): { link: Link; protocol: Protocol }[] =>
  (topology === undefined ? [] : routesOf(topology, false)).flatMap((link) => {
    const role = roleOf(topology, link.to)!;
    return role.service === undefined && role.recordedCalls === undefined ? [] : [{ link, protocol: protocolOf(role) }];
  });

/** For a `service` or a mock. */
export function protocolOf({ service }: Role): Protocol {
  return service === undefined ? 'http' : service.kind === 'valkey' ? 'redis' : service.kind;
}
