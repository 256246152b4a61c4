import { gSet as everyElement, broadcast as everyMessage } from '../../../../checkers/properties/sets/set-full.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { convergent } from './convergent.ts';
import { anyList, indefinite } from './fields.ts';
import { emptyReply, readOnly, replyWith } from './protocol.ts';
import { topologyOf } from './topology.ts';

const messagesReply = replyWith({ messages: anyList });
const elementsReply = replyWith({ value: anyList });

export const broadcast = (settings: MaelstromSettings): Workload => ({
  ...convergent(settings),
  name: 'broadcast',
  summary: 'broadcast messages and read those of a node; every message eventually reaches every node',
  operations: ['broadcast', 'read'],
  load: () => addsAndReads('broadcast', 0),
  checkers: () => [everyMessage()],
  protocol: {
    setUp: (nodes) => ({ type: 'topology', topology: topologyOf(settings.topology, nodes) }),
    client:
      () =>
      async ({ f, value = null }, rpc) => {
        if (f === 'read') return { value: (await readOnly(rpc({ type: 'read' }, messagesReply))).messages ?? [] };
        await rpc({ type: 'broadcast', message: value }, emptyReply);
        return {};
      },
  },
});

export const gSet = (settings: MaelstromSettings): Workload => ({
  ...convergent(settings),
  name: 'g-set',
  summary: 'add elements to a set and read it; every node eventually has every element',
  operations: ['add', 'read'],
  load: () => addsAndReads('add', 0),
  checkers: () => [everyElement()],
  protocol: {
    client:
      () =>
      async ({ f, value = null }, rpc) => {
        if (f === 'read') return { value: (await readOnly(rpc({ type: 'read' }, elementsReply))).value ?? [] };
        await indefinite(rpc({ type: 'add', element: value }, emptyReply));
        return {};
      },
  },
});

/** Half of the operations are reads, as in Maelstrom. The messages per operation depend on that share. */
function addsAndReads(f: string, value: number): Generator {
  return {
    next({ free, random }) {
      const worker = free[0]!;
      if (random() < 0.5) return { kind: 'operation', worker, operation: { f: 'read' }, rest: this };
      return { kind: 'operation', worker, operation: { f, value }, rest: addsAndReads(f, value + 1) };
    },
    update() {
      return this;
    },
  };
}
