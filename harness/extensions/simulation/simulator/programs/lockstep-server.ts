/** The program of a node that is a real database server. Its connections are simulated, and only their bytes reach it. */
import net from 'node:net';
import { constants } from 'node:os';
import type { Remains } from '../../../../../nemesis/cluster.ts';
import type { Timer } from '../../../../../system-under-test/contract/world.ts';
import type { Tap } from '../../../../environments/network/flow.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { nsPerMs } from '../../../../support/time.ts';
import type { Reply, Request } from '../lockstep/conductor.ts';
import { maxConnections } from '../lockstep/layouts.ts';
import { losePower } from '../lockstep/power-loss.ts';
import type { ServerCommand } from '../lockstep/server-command.ts';
import { exitStatusOf, refusalOf, type ServerHome, uptimeNs } from '../lockstep/server-home.ts';
import { restartCallbackTimer } from '../runtime/callback-timer.ts';
import { outsideSimulation } from '../runtime/current.ts';
import type { Volume } from '../runtime/fs/volume.ts';
import type { SocketHandle } from '../runtime/net/socket-handle.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import type { BuiltInProgram } from './program-node.ts';

interface ServerOptions {
  readonly home: ServerHome;
  readonly command: ServerCommand;
  /** Holds no files. It times the syncs, and may be full. */
  readonly volume: Volume;
  tap(from: string): Tap | undefined;
}

export class LockstepServer implements BuiltInProgram {
  readonly #options: ServerOptions;
  #process!: SimulatedProcess;
  /** By slot. */
  #connections: ({ readonly socket: net.Socket; readonly tap: Tap | undefined } | undefined)[] = [];
  #alarm: { readonly timer: Timer; readonly atNs: number } | undefined;

  constructor(options: ServerOptions) {
    this.#options = options;
  }

  run(process: SimulatedProcess): void {
    const { home, command } = this.#options;
    this.#process = process;
    this.#connections = [];
    this.#alarm = undefined;
    process.onExit(() => {
      this.#alarm?.timer.cancel();
      try {
        home.kill();
      } catch (error) {
        process.abort(error as Error);
      }
    });
    this.#step(home.startRequest(command, Math.floor(process.random('server')() * 2 ** 32)));
    this.#step({ kind: 'tick' });
    if (process.isAlive)
      net.createServer({ allowHalfOpen: true }, (socket) => this.#accept(socket)).listen(command.port, '127.0.0.1');
  }

  interrupt(): void {
    this.#process.loop.io(() => this.#step({ kind: 'signal', number: constants.signals.SIGINT }));
  }

  powerLoss(): Remains {
    const { home } = this.#options.home.conductor;
    const process = this.#process;
    return outsideSimulation(() => losePower(home, process.simulation.nowNs(), process.random('power')));
  }

  #accept(socket: net.Socket): void {
    const connections = this.#connections;
    const number = connections.includes(undefined) ? connections.indexOf(undefined) : connections.length;
    if (number === maxConnections)
      this.#process.refuse(`has more than ${maxConnections} connections`, 'use smaller pools');
    const tap = this.#options.tap((Reflect.get(socket, '_handle') as SocketHandle).peerName);
    connections[number] = { socket, tap };
    const forward = (request: Request): void => {
      if (connections[number]?.socket === socket) this.#step(request);
    };
    socket.on('data', (bytes: Buffer) => {
      tap?.('client', bytes);
      forward({ kind: 'data', number, bytes });
    });
    for (const event of ['end', 'error']) socket.on(event, () => forward({ kind: 'close', number }));
    forward({ kind: 'open', number });
  }

  #step(request: Request): void {
    const { home, volume } = this.#options;
    const process = this.#process;
    if (!process.isAlive || !home.conductor.isUsable) return;
    const sync = volume.startSync(volume.root);
    const now = {
      monotonicNs: uptimeNs + process.loop.nowNs(),
      wallMs: process.clock.wallMs(),
      simulationNs: process.simulation.nowNs(),
      syncMs: sync.durationMs,
      isDiskFull: volume.isFull,
    };
    const replies = outsideSimulation(() => home.conductor.exchange(request, now));
    restartCallbackTimer();
    for (const reply of replies) {
      if (reply.kind === 'idle' && reply.number > 0) sync.complete();
      this.#apply(reply);
    }
  }

  #apply(reply: Reply): void {
    const { kind, number, bytes, deadlineNs } = reply;
    const process = this.#process;
    if (kind === 'idle') this.#setAlarm(deadlineNs);
    else if (kind === 'no-space') this.#options.volume.hits.failedWrites += number;
    else if (kind === 'log') process.log(bytes.toString());
    else if (kind === 'exited' && exitStatusOf(reply) === 'SIGKILL')
      throw new EnvironmentError(`the server of ${process.name} was killed from outside the simulation`);
    else if (kind === 'exited') process.exit(exitStatusOf(reply));
    else if (kind === 'refused') throw refusalOf(process.name, reply);
    else if (kind === 'close') {
      this.#connections[number]!.socket.end();
      this.#connections[number] = undefined;
    } else {
      const { socket, tap } = this.#connections[number]!;
      tap?.('server', bytes);
      socket.write(bytes);
    }
  }

  #setAlarm(atNs: number): void {
    if (atNs === this.#alarm?.atNs) return;
    const { clock, loop } = this.#process;
    this.#alarm?.timer.cancel();
    const ring = (): void => {
      this.#alarm = undefined;
      loop.io(() => this.#step({ kind: 'tick' }));
    };
    const delayMs = Math.max(1, atNs - uptimeNs - loop.nowNs()) / nsPerMs;
    this.#alarm = atNs < 0 ? undefined : { atNs, timer: clock.after(delayMs, ring) };
  }
}
