import type Docker from 'dockerode';
import { limitedLogStream } from '../cluster/log-limit.ts';
import { ContainerRpc } from '../engine/container-rpc.ts';
import { entranceThrough } from '../engine/tunnel.ts';
import type { ChildExit, Host, HostMessage, HostNodeState, NodeExit } from './host.ts';

export interface HostEvents {
  ended(end: NodeExit): void;
  childCrashed(exit: ChildExit): void;
  /** The node has started to listen, or has stopped. */
  listeningChanged(): void;
}

const noNode: HostNodeState = { state: 'gone', isListening: false };

/** The harness's handle on one container, with the RPC channel to the process inside. */
export class HostHandle extends ContainerRpc<Host, HostMessage> {
  #nodeState = noNode;
  readonly tunnel = entranceThrough((message) => this.rpc.forward(message));
  /** Resolves once the container has exited and the node's log is fully written. */
  logClosed = Promise.resolve();

  /** Starts a container that was created with an open stdin. It exits when this process does. */
  static async start(container: Docker.Container, logPath: string, events: HostEvents): Promise<HostHandle> {
    const handle = new HostHandle(container);
    const log = limitedLogStream(logPath);
    handle.logClosed = new Promise((resolve) => log.once('close', resolve));
    await handle.start(log, (message) => {
      const hasChanged = message.isListening !== handle.#nodeState.isListening;
      handle.#nodeState = { state: message.state, isListening: message.isListening };
      if (hasChanged) events.listeningChanged();
      if (message.kind === 'ended') events.ended(message);
      else if (message.kind === 'child-crashed') events.childCrashed(message);
      else if ('connection' in message) handle.tunnel.receive(message);
    });
    return handle;
  }

  /** The node's state as of the host's last message. */
  get nodeState(): HostNodeState {
    return this.gone ? noNode : this.#nodeState;
  }
}
