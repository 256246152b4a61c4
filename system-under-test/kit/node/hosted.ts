import type { HostedNode, Hosting } from '../../contract/simulation.ts';
import { statusOfBody } from '../client/api-client.ts';
import { Api, clusterHeader } from './api.ts';
import { Hooks } from './hooks.ts';
import type { NodeProgram } from './program.ts';

/** Runs a node in the caller's process: like `run.ts`, without a process or sockets. */
export const hosted =
  (program: NodeProgram) =>
  async (hosting: Hosting): Promise<HostedNode> => {
    const { world } = hosting;
    const service = await program.start(hosting);
    const api = new Api({ ...hosting, service, syncMs: () => world.disk.syncMs });
    const hooks = new Hooks(world);
    return {
      answer({ method, path, cluster, body }, take) {
        if (path.startsWith('/test/')) {
          const reply = hooks.handle(method, path, JSON.stringify(body));
          take(reply.status, reply.body);
          return;
        }
        api.answer(
          method,
          path,
          { [clusterHeader]: cluster },
          () => body,
          (reply) => take(reply.status, reply.body),
        );
      },
      inspect: () => statusOfBody({ ...service.status(), syncMs: world.disk.syncMs }),
      stop: () => service.stop(),
    };
  };
