import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { ClockReading, NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import type { InFolder, SshHosts } from '../../../system-under-test/contract/existing-cluster.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { type Destination, hostNameOf, Session } from './session.ts';

/** Each poll starts processes on the host. */
const logPollMs = 50;
const maxFollowedBytes = 1024 * 1024;

export const destinationsOf = ({ hosts, config, folder = '' }: InFolder<SshHosts>): Destination[] =>
  hosts.map((host) => ({
    ssh: typeof host === 'string' ? host : host.ssh,
    config: config && resolve(folder, config),
  }));

/** Resolves to the message if the check fails. */
export const obstacleOf = (check: Promise<unknown>): Promise<string | undefined> =>
  check.then(
    () => undefined,
    (error: Error) => error.message,
  );

function ownBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return 'none'; // not Linux
  }
}

/** One host and the node on it. */
export class Host {
  readonly node: NodeName;
  readonly destination: Destination;
  readonly session: Session;
  /** Where clients connect. */
  address = '';
  /** The addresses of its network interfaces. */
  addresses: readonly string[] = [];
  sharesKernel = false;
  state: ProcessState = 'gone';
  /** Called when the node has exited without a kill, even if something has restarted it since. */
  onCrash: (() => Promise<void>) | undefined;
  readonly #settings: SshHosts;
  readonly #index: number;
  #incarnation: string | undefined;
  #heartbeat: NodeJS.Timeout | undefined;

  constructor(settings: InFolder<SshHosts>, index: number) {
    this.node = `n${index + 1}`;
    this.#settings = settings;
    this.#index = index;
    this.destination = destinationsOf(settings)[index]!;
    this.session = new Session(this.destination);
  }

  /** The names and addresses by which other hosts may know it. */
  get names(): readonly string[] {
    return [this.address, this.destination.ssh.replace(/^.*@/, ''), ...this.addresses];
  }

  /** Resolves to what an earlier run had left, and is now undone. @throws EnvironmentError */
  async open(): Promise<string[]> {
    const { session } = this;
    const { hosts, log = '', start = [] } = this.#settings;
    const healed = await session.open();
    const kind = defined(
      (['unit', 'process', 'container'] as const).find((field) => this.#settings[field] !== undefined),
      'the settings name a unit, a process or a container',
    );
    await this.#update('select', kind, this.#settings[kind]!, log, ...start);
    this.#beat();
    const given = hosts[this.#index]!;
    this.address = (typeof given === 'string' ? undefined : given.address) ?? (await hostNameOf(this.destination));
    this.addresses = await session.request('addresses');
    this.sharesKernel = (await session.request('boot'))[0] === ownBootId();
    return healed;
  }

  /** A failed poll is harmless, and a lost connection shows in `session.ended`. */
  #beat(): void {
    const poll = () => obstacleOf(this.act('state')).then(() => this.session.ended ?? this.#beat());
    this.#heartbeat = setTimeout(poll, 1000).unref();
  }

  async act(operation: 'state' | 'kill' | 'start' | 'pause' | 'resume'): Promise<ProcessState> {
    // A kill or a start would hide a crash since the last poll.
    if (operation === 'kill' || operation === 'start') await this.#update('state');
    return this.#update(operation);
  }

  async #update(operation: string, ...values: readonly string[]): Promise<ProcessState> {
    const reply = (await this.session.request(operation, ...values)).at(-1) ?? '';
    const [, state, incarnation] = /^(running|stopped|gone)(?: (.+))?$/.exec(reply) ?? [];
    if (state === undefined) throw new Error(`${this.session.name}: expected the state of the node, found '${reply}'`);
    const hasCrashed = this.#incarnation !== undefined && incarnation !== this.#incarnation && operation !== 'kill';
    this.#incarnation = incarnation;
    this.state = state as ProcessState;
    if (hasCrashed) await this.onCrash?.();
    return state as ProcessState;
  }

  /** Checks, without harming the node, that a fault can be undone. Resolves to warnings. @throws EnvironmentError */
  async requireUndoable(fault: 'kill' | 'pause'): Promise<string[]> {
    const warnings = await this.session.request(fault === 'kill' ? 'restartable' : 'pausable');
    return warnings.map((line) => `${this.session.name}: ${line}`);
  }

  /** The end of what the node has logged since `open`. */
  async log(maxBytes: number): Promise<Buffer> {
    return Buffer.from((await this.session.request('log', maxBytes)).join(''), 'base64');
  }

  /** Passes on what the node logs from now on. A lost connection ends it, and shows in `session.ended`. */
  async followLog(onText: (text: string) => void, time: Time, signal: AbortSignal): Promise<void> {
    const decoder = new StringDecoder();
    let offset: number | undefined;
    const poll = async (): Promise<void> => {
      offset ??= Number((await this.session.request('log_size'))[0]);
      const bytes = Buffer.from((await this.session.request('log_from', offset, maxFollowedBytes)).join(''), 'base64');
      offset += bytes.length;
      onText(decoder.write(bytes));
    };
    while (!signal.aborted && this.session.ended === undefined) {
      await obstacleOf(poll());
      await sleep(time, logPollMs, signal);
    }
  }

  /** @throws EnvironmentError if the clock is not this host's own */
  async allowClockChanges(): Promise<void> {
    await this.session.request('allow_clock', ownBootId());
  }

  async readClock(time: Time): Promise<ClockReading> {
    const fromNs = time.nowNs();
    const fromWallMs = Date.now();
    const [seconds] = await this.session.request('time');
    const uncertaintyMs = (time.nowNs() - fromNs) / 2 / nsPerMs;
    const wallOffsetMs = 1000 * Number(seconds) - fromWallMs - uncertaintyMs;
    return { atMs: fromNs / nsPerMs + uncertaintyMs, wallOffsetMs, uncertaintyMs };
  }

  /** Resolves to true if nothing of ours remains on the host. */
  close(): Promise<boolean> {
    clearTimeout(this.#heartbeat);
    return this.session.close();
  }
}
