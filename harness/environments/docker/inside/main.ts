/**
 * A container's first process. Serves the harness's calls, and exits, taking the container with it, when the harness
 * disconnects.
 */

import { serve, writeMessage } from '../../engine/serve.ts';
import { ContainerHost } from './container-host.ts';

const send = (message: object): void => writeMessage({ ...message, ...host.nodeState });
const host = new ContainerHost(send);
serve(host.calls, () => process.exit(), send);
