/** The network helper's process. It removes its rules before it exits, so a killed or frozen harness leaves no fault. */
import { serve } from '../../engine/serve.ts';
import { Namespace } from './namespace.ts';

const heartbeatTimeoutMs = 30_000;

const namespace = new Namespace();
let isExiting = false;

function exit(reason: string): void {
  if (isExiting) return;
  isExiting = true;
  process.stderr.write(`${reason}\n`);
  namespace.close().then(
    () => process.exit(0),
    () => process.exit(1),
  );
}

process.stderr.on('error', () => undefined);
process.on('uncaughtException', (error) => exit(String(error)));
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => exit(`received ${signal}`));
const timer = setTimeout(() => exit(`no heartbeat for ${heartbeatTimeoutMs / 1000} s`), heartbeatTimeoutMs);
serve(namespace, () => exit('stdin was closed'));
process.stdin.on('data', () => timer.refresh());
