/**
 * Reads what an application sends to its databases and mocks (`proxy/`, `statements/`, `sql/`), tracks the rows that
 * this changes (`track.ts`), and keeps it in the run's databases on an existing server (`existing/`).
 */
import type { WireProtocols } from '../../../environments/services/wire-protocols.ts';
import { ExistingServer } from './existing/existing-server.ts';
import { openGuarded } from './existing/guard.ts';
import { StatementRecorder } from './proxy/recorder.ts';

export const wireProtocols: WireProtocols = {
  createRecorder: (nowNs) => new StatementRecorder(nowNs),
  existingService(role, service) {
    const server = new ExistingServer(role, service);
    return { target: () => server.target(), open: (notify) => openGuarded(server, notify) };
  },
};
