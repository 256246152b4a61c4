import type { ServiceKind } from '../../../../../system-under-test/contract/service.ts';
import type { Role } from '../../../../../system-under-test/contract/topology.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import { databaseOf } from '../catalogue.ts';
import type { Decoder, DecoderSink } from '../statements/decoder.ts';
import type { Protocol } from '../statements/exchange.ts';
import { HttpDecoder } from './http.ts';

export const createDecoder = (kind: ServiceKind | 'http', sink: DecoderSink): Decoder =>
  kind === 'http' ? new HttpDecoder(sink) : databaseOf(kind).createDecoder(sink);

/** For a `service` or a mock. */
export const protocolOf = ({ service }: Role): Protocol =>
  service === undefined ? 'http' : servers[service.kind].protocol;
