import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import host from 'node:process';
import { describeTail } from '../../../../environments/cluster/node-log.ts';
import { defined } from '../../../../support/defined.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { epochMs } from '../core/simulation.ts';
import { Refusal } from '../runtime/refusal.ts';
import { type Conditions, Conductor, type Reply, type Request } from './conductor.ts';
import { DirectorySnapshot, emptyDirectory } from './directory-snapshot.ts';
import type { ServerCommand } from './server-command.ts';

/** The monotonic clock of a host starts at its boot. */
export const uptimeNs = 1e12;
const atCreation: Conditions = {
  monotonicNs: uptimeNs,
  wallMs: epochMs - 60_000,
  simulationNs: 0,
  syncMs: 0,
  isDiskFull: false,
};

export const refusalOf = (node: string, { bytes }: Reply): Refusal =>
  new Refusal(node, bytes.toString(), '', "avoid that in the server's command, settings and statements");

export function exitStatusOf({ number: status }: Reply): string {
  const [signal] = Object.entries(constants.signals).find(([, number]) => number === (status & 0x7f)) ?? [];
  return signal ?? `exit code ${status >> 8}`;
}

/** A node's conductor and data directory, which serve one seed after another. */
export class ServerHome {
  readonly conductor: Conductor;
  /** SHA-256 of the server's program. */
  digest = '';
  #snapshot: DirectorySnapshot | undefined;

  private constructor(conductor: Conductor) {
    this.conductor = conductor;
  }

  /** Runs the command until the server listens. By then it has created its database, as `initdb` does. */
  static async create(node: string, command: ServerCommand): Promise<ServerHome> {
    const home = new ServerHome(await Conductor.start(command.user));
    try {
      const replies = home.conductor.exchange(home.startRequest(command, 0), atCreation);
      const last = defined(replies.pop(), 'an exchange has at least one reply');
      if (last.kind === 'refused') throw refusalOf(node, last);
      if (last.kind === 'exited') {
        const log = describeTail(replies.map(({ bytes }) => bytes).join(''));
        throw new EnvironmentError(`node ${node} did not start: it terminated with ${exitStatusOf(last)}; ${log}`);
      }
      home.digest = createHash('sha256').update(readFileSync(last.bytes)).digest('hex');
      home.kill();
      home.save();
      return home;
    } catch (error) {
      home.conductor.close();
      throw error;
    }
  }

  get #data(): string {
    return join(this.conductor.home, 'data');
  }

  startRequest({ words, environment, directory, dataDirectory, port }: ServerCommand, seed: number): Request {
    const variables = { PATH: host.env.PATH, TZ: 'UTC', FAULTLINE_LOCKSTEP: 1, ...environment };
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const own = new RegExp(`(?<![\\w.])${dataDirectory}\\b`, 'g');
    const text = [seed, directory, ...assignments, '', ...words, ''].join('\0').replace(own, () => this.#data);
    return { kind: 'start', number: port, bytes: Buffer.from(text) };
  }

  /** Returns when all the server's processes are gone. */
  kill(): void {
    if (this.conductor.isUsable) this.conductor.exchange({ kind: 'kill' }, atCreation);
  }

  /** Makes the present data the start of each seed. */
  save(): void {
    this.#snapshot = new DirectorySnapshot(this.#data);
  }

  restore(): void {
    for (const name of ['undo', 'segments']) emptyDirectory(join(this.conductor.home, name));
    defined(this.#snapshot, 'a home is saved when it is created').restore();
  }
}
