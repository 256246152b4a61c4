/** The core forwards the bytes between a node and a service. Only an extension can read them. */
import type { Link } from '../../../nemesis/cluster.ts';
import type { GuardedDatabase, Service, ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import type { Tap } from '../network/flow.ts';
import type { Target } from './drivers/server.ts';

export interface WireProtocols {
  createRecorder(nowNs: () => number): StatementLog;
  existingService(role: string, service: Service): ExistingService;
}

export interface StatementLog {
  /** The latest ones, not redacted. */
  readonly statements: readonly RecordedStatement[];
  /** For one connection. `service` is undefined for a mock. */
  tap(link: Link, service: ServiceKind | undefined): Tap;
}

/** A `service` with a `url`. */
export interface ExistingService {
  /** The application's login. */
  target(): Promise<Target>;
  /** See `Role.createDatabase`. */
  open(notify: (line: string) => void): Promise<GuardedDatabase>;
}

/** The import is dynamic because every run has a supervisor, and few of those need it. */
export async function loadWireProtocols(): Promise<WireProtocols | undefined> {
  const { extensions } = await import('../../extensions/index.ts');
  return extensions.find(({ wireProtocols }) => wireProtocols)?.wireProtocols?.();
}
