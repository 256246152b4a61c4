/** The process of `native/conductor`. Blocking reads of a FIFO keep the simulation synchronous, without an addon. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readSync, realpathSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { defined } from '../../../../support/defined.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { userIdsOf } from '../../../../support/os-user.ts';
import { oneLine } from '../../../../support/terminal.ts';
import { nsPerMs } from '../../../../support/time.ts';
import { scratchParent } from '../runtime/sqlite/scratch.ts';
import { kinds, replyLayout, requestLayout } from './layouts.ts';
import { nativeBuild } from './native-build.ts';

export interface Request {
  readonly kind: (typeof kinds)[number];
  /** The slot of a connection, a port or a signal. */
  readonly number?: number;
  readonly bytes?: Buffer;
}

export interface Reply extends Required<Request> {
  /** On the monotonic clock; -1 if the server has no timer. */
  readonly deadlineNs: number;
}

export interface Conditions {
  readonly monotonicNs: number;
  readonly wallMs: number;
  readonly simulationNs: number;
  readonly syncMs: number;
  readonly isDiskFull: boolean;
}

function headerOf({ kind, number = 0, bytes }: Request, now: Conditions): Buffer {
  const { offsets } = requestLayout;
  const header = Buffer.allocUnsafe(requestLayout.bytes);
  header.writeInt32LE(kinds.indexOf(kind), offsets.kind);
  header.writeInt32LE(number, offsets.number);
  header.writeBigInt64LE(BigInt(bytes?.length ?? 0), offsets.size);
  header.writeBigInt64LE(BigInt(now.monotonicNs), offsets['now.monotonicNs']);
  header.writeBigInt64LE(BigInt(Math.floor(now.wallMs * 1000)) * 1000n, offsets['now.wallNs']);
  header.writeBigInt64LE(BigInt(now.simulationNs), offsets['now.simulationNs']);
  header.writeBigInt64LE(BigInt(Math.round(now.syncMs * nsPerMs)), offsets['now.syncNs']);
  header.writeBigInt64LE(BigInt(now.isDiskFull), offsets['now.isDiskFull']);
  return header;
}

/** Servers put their paths into replies, whose lengths affect a run. */
const homeLength = 64;

export class Conductor {
  /** The scratch directory. The conductor removes it when it is closed, or when this thread or process has ended. */
  readonly home: string;
  /** False after an exchange that has failed or was interrupted. */
  isUsable = true;
  readonly #lifeline: Socket;
  readonly #requests: number;
  readonly #replies: number;
  readonly #buffer = Buffer.alloc(65_536);
  #unread = Buffer.alloc(0);

  private constructor(home: string, lifeline: Socket) {
    this.home = home;
    this.#lifeline = lifeline;
    this.#requests = openSync(join(home, 'requests'), 'w');
    this.#replies = openSync(join(home, 'replies'), 'r');
  }

  /** If faultline runs as root, the server runs as `user`. */
  static async start(user: string | undefined): Promise<Conductor> {
    const { conductor, library } = await nativeBuild();
    const { uid = process.getuid!(), gid = process.getgid!() } = userIdsOf(user) ?? {};
    const name = `faultline-server-${randomBytes(8).toString('hex')}`;
    const home = join(realpathSync(scratchParent()), name).padEnd(homeLength, '-');
    // Detached, so that it can clean up after a signal to faultline's process group.
    const child = execa(conductor, [library, home, `${uid}`, `${gid}`], { detached: true, reject: false });
    const result = await Promise.race([child, once(child.stdout, 'data').then(() => undefined)]);
    if (result !== undefined)
      throw new EnvironmentError(`cannot start ${conductor}: ${oneLine(result.stderr || `${result.shortMessage}`)}`);
    for (const handle of [child, ...child.stdio]) (handle as Socket).unref();
    return new Conductor(home, child.stdin as Socket);
  }

  /** Returns when all tasks of the server wait. The last reply is `idle`, `exited` or `refused`. */
  exchange(request: Request, now: Conditions): Reply[] {
    const header = headerOf(request, now);
    const { bytes } = request;
    this.isUsable = false;
    try {
      writeFileSync(this.#requests, bytes === undefined ? header : Buffer.concat([header, bytes]));
      const replies = [this.#receive()];
      while (kinds.indexOf(replies.at(-1)!.kind) < kinds.indexOf('idle')) replies.push(this.#receive());
      this.isUsable = true;
      return replies;
    } catch (cause) {
      throw new EnvironmentError('the process that conducts a simulated server has ended', { cause });
    }
  }

  close(): void {
    this.isUsable = false;
    closeSync(this.#requests);
    closeSync(this.#replies);
    this.#lifeline.destroy();
  }

  #receive(): Reply {
    const { offsets } = replyLayout;
    const header = this.#take(replyLayout.bytes);
    return {
      kind: defined(kinds[header.readInt32LE(offsets.kind)], 'the conductor sends only known kinds of reply'),
      number: header.readInt32LE(offsets.number),
      deadlineNs: Number(header.readBigInt64LE(offsets.deadlineNs)),
      bytes: this.#take(header.readInt32LE(offsets.size)),
    };
  }

  #take(size: number): Buffer {
    while (this.#unread.length < size) {
      const count = readSync(this.#replies, this.#buffer);
      if (count === 0) throw new Error('end of file');
      this.#unread = Buffer.concat([this.#unread, this.#buffer.subarray(0, count)]);
    }
    const taken = this.#unread.subarray(0, size);
    this.#unread = this.#unread.subarray(size);
    return taken;
  }
}
