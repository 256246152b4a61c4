/** Cutting, shaping and probing the links between local nodes. */
import type {
  Link,
  LinkProbe,
  LinkQualities,
  LinkQuality,
  NodeName,
  Partitioning,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { ProbeRequest, ProbeResult } from './link-probe.ts';

/**
 * A local link responds in about a millisecond. To allow for a busy host, it counts as cut only after two such
 * timeouts.
 */
const probeTimeoutMs = 300;
const maxAttempts = 2;
/** Extra time on a lossy link, for several retransmissions. */
const lossSlackMs = 1000;
/** Extra time on a bandwidth-limited link, for traffic queued ahead of the probe. */
const queueSlackMs = 1000;

/** Controls the links of a run, whichever environment implements them. */
export interface Links {
  /** Cuts exactly these links and heals all others. */
  cut(links: readonly Link[]): Promise<void>;
  shape(links: readonly Link[], quality: LinkQuality): Promise<void>;
  unshape(): Promise<void>;
  /** Sends a probe over the path that the traffic of `link.from` takes. */
  sendProbe(link: Link, request: Omit<ProbeRequest, 'address'>): Promise<ProbeResult>;
}

export interface LinkContext {
  readonly links: Links;
  readonly linkProbe: NonNullable<System['linkProbe']>;
  state(node: NodeName): ProcessState;
}

export interface LinkCapabilities {
  readonly partitioning: Partitioning;
  readonly linkQualities: LinkQualities;
}

export function linkCapabilities(context: LinkContext): LinkCapabilities {
  const { links } = context;
  /** The quality of each link that is shaped: a slow link must not be mistaken for a cut one. */
  const shaped = new Map<string, LinkQuality>();
  const probe = (requested: readonly Link[], payloadBytes = 0): Promise<LinkProbe[]> =>
    Promise.all(
      requested.map((link) =>
        probeLink(context, link, payloadBytes, slackMs(shaped.get(linkName(link)), payloadBytes)),
      ),
    );
  return {
    partitioning: { cut: (requested) => links.cut(requested), probe: (requested) => probe(requested) },
    linkQualities: {
      async shape(requested, quality) {
        for (const link of requested) shaped.set(linkName(link), quality);
        await links.shape(requested, quality);
      },
      async unshape() {
        await links.unshape();
        shaped.clear();
      },
      probe,
    },
  };
}

export const linkName = ({ from, to }: Link): string => `${from}>${to}`;

let probes = 0;

async function probeLink(context: LinkContext, link: Link, payloadBytes: number, slackMs: number): Promise<LinkProbe> {
  let result: ProbeResult = { kind: 'silent', how: '' };
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const dead = notRunning(context, link);
    if (dead !== undefined) return { link, state: 'unmeasurable', how: dead };
    const bytes = context.linkProbe(`${process.pid}-${++probes}-${'x'.repeat(payloadBytes)}`);
    result = await context.links.sendProbe(link, { ...bytes, timeoutMs: probeTimeoutMs + slackMs });
    if (result.kind === 'answered') {
      return {
        link,
        state: 'through',
        roundTripMs: result.roundTripMs,
        how: `replied in ${result.roundTripMs.toFixed(1)} ms`,
      };
    }
  }
  // A node that was killed or paused during the probe explains the missing reply.
  const dead = notRunning(context, link);
  if (dead !== undefined) return { link, state: 'unmeasurable', how: dead };
  if (result.kind === 'closed') return { link, state: 'unmeasurable', how: result.how };
  return { link, state: 'cut', how: `${result.how}, tried ${maxAttempts} times` };
}

function notRunning(context: LinkContext, { from, to }: Link): string | undefined {
  const node = [to, from].find((end) => context.state(end) !== 'running');
  return node === undefined ? undefined : `${node} is ${context.state(node) === 'stopped' ? 'paused' : 'not running'}`;
}

function slackMs(quality: LinkQuality | undefined, payloadBytes: number): number {
  if (quality === undefined) return 0;
  const { delayMs = 0, jitterMs = 0, loss = 0, bytesPerSecond } = quality;
  const queueMs = bytesPerSecond === undefined ? 0 : queueSlackMs + (1000 * payloadBytes) / bytesPerSecond;
  return delayMs + jitterMs + queueMs + (loss > 0 ? lossSlackMs : 0);
}
