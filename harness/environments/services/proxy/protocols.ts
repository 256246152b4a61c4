import type { Link } from '../../../../nemesis/cluster.ts';
import { type Role, roleOf, routesOf, type Topology } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import { servers } from '../catalogue.ts';
import type { Decoder, DecoderSink } from '../statements/decoder.ts';
import type { Protocol } from '../statements/exchange.ts';
import { HttpDecoder } from './http.ts';

export const createDecoder = (protocol: Protocol, sink: DecoderSink): Decoder =>
  protocol === 'http' ? new HttpDecoder(sink) : servers[protocol].createDecoder(sink);

/** The routes to services and mocks. */
export const decodableRoutes = (topology: Topology | undefined): { link: Link; protocol: Protocol }[] =>
  (topology === undefined ? [] : routesOf(topology, false)).flatMap((link) => {
    const role = defined(roleOf(topology, link.to), 'a route ends at a node of a role');
    return role.service === undefined && role.recordedCalls === undefined ? [] : [{ link, protocol: protocolOf(role) }];
  });

/** For a `service` or a mock. */
export function protocolOf({ service }: Role): Protocol {
  return service === undefined ? 'http' : servers[service.kind].protocol;
}
