import { join } from 'node:path';
import type { Link } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../../environments/cluster/environment.ts';
import type { Timing } from '../../../environments/cluster/stdio.ts';
import { LinkSet } from '../../../environments/network/in-memory/link-set.ts';
import type { MessageFate } from '../../../store/message-journal.ts';
import { isClientName } from '../../../store/message-journal.ts';
import { files } from '../../../store/names.ts';
import type { MessageCounts } from '../../../store/run-record.ts';
import { exponential, type Random, randomFrom } from '../../../support/random.ts';
import { nsPerMs } from '../../../support/time.ts';
import type { MaelstromSettings } from '../settings.ts';
import { JournalWriter, type SentMessage } from './journal.ts';
import type { Message } from './message.ts';
import { MessageLink } from './message-link.ts';

export interface RouterContext extends Timing {
  readonly settings: MaelstromSettings;
  /** False if the receiver cannot take the message now. */
  accepts(message: Message): boolean;
  deliver(message: SentMessage): void;
  print(line: string): void;
}

/** Carries messages between nodes, clients and services, and counts and records them. */
export class Router {
  readonly links: LinkSet;
  /** The links that have been given a message other than a probe. */
  readonly usedLinks: Link[] = [];
  readonly #context: RouterContext;
  readonly #logs: MaelstromSettings['logs'];
  readonly #journal: JournalWriter | undefined;
  readonly #inFlight = new Set<{ readonly message: SentMessage }>();
  readonly counts = {
    clients: { sent: 0, received: 0 },
    servers: { sent: 0, received: 0 },
  } satisfies MessageCounts;
  #nextId = 0;
  #isClosed = false;

  constructor({ seed, runDirectory }: ClusterPlan, context: RouterContext) {
    const { settings, time, schedule, overheadMs } = context;
    this.#context = context;
    this.#logs = settings.logs;
    this.#journal = runDirectory === '' ? undefined : new JournalWriter(join(runDirectory, files.messages));
    const clock = { after: (ms: number, run: () => void) => time.after(ms, run), nowMs: () => time.nowNs() / nsPerMs };
    this.links = new LinkSet(clock, (from, to) => {
      const hostMs = overheadMs(from, to);
      let isUsed = false;
      return new MessageLink({
        time: clock,
        schedule,
        latencyMs: (random) => hostMs + drawLatencyMs(settings, random),
        random: (purpose) => randomFrom(seed, `${from}>${to} ${purpose}`),
        depart: (message) => {
          if (!isUsed) this.usedLinks.push({ from, to });
          isUsed = true;
          return this.#depart(message as SentMessage);
        },
      });
    });
  }

  /** Messages from and to clients have no latency, which would hide anomalies, and no faults. */
  send({ src, dest, body, text, hasId = false }: Message): void {
    if (this.#isClosed) return;
    const { time, schedule, overheadMs, print } = this.#context;
    const message = { src, dest, body, text, hasId, id: this.#nextId++, sentNs: time.nowNs() };
    if (this.#logs.send) print(`send ${text}`);
    if (involvesClient(message)) {
      this.counts.clients.sent++;
      const end = this.#depart(message);
      schedule(overheadMs('', ''), () => end('delivered'));
    } else {
      this.counts.servers.sent++;
      this.links.send(src, dest, message, text.length);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { message } of this.#inFlight) this.#journal?.add(message, 'in-flight', this.#context.time.nowNs());
    this.#inFlight.clear();
    this.#journal?.flush();
  }

  #depart(message: SentMessage): (fate: MessageFate) => void {
    const copy = { message };
    this.#inFlight.add(copy);
    return (onLink) => {
      if (!this.#inFlight.delete(copy)) return;
      const { time, accepts, deliver, print } = this.#context;
      const fate = onLink === 'delivered' && !accepts(message) ? 'down' : onLink;
      this.#journal?.add(message, fate, time.nowNs());
      if (fate !== 'delivered') return;
      this.counts[involvesClient(message) ? 'clients' : 'servers'].received++;
      if (this.#logs.receive) print(`recv ${message.text}`);
      deliver(message);
    };
  }
}

const involvesClient = ({ src, dest }: Message): boolean => isClientName(src) || isClientName(dest);

function drawLatencyMs({ latencyMs, latencyDistribution }: MaelstromSettings, random: Random): number {
  if (latencyDistribution === 'constant') return latencyMs;
  return latencyMs * (latencyDistribution === 'uniform' ? 2 * random() : exponential(random));
}
