/** Gives a node in the user's image what `docker run` would: its user, variables, output pipe and initial data. */
// Not execa: this runs in a container without node_modules.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import fs from 'node:fs';
import { Socket } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { textOf } from '../../../support/process-scan.ts';
import { stateDirectory } from '../../engine/inside/toolbox-paths.ts';
import { entriesOf } from '../../engine/variables.ts';
import { hostLogPath } from '../host.ts';
import { type ImageUser, resolveUser } from './image-user.ts';

/** Programs open /dev/stdout, which would truncate a file and fail for a socket. */
const outputPipe = `${stateDirectory}/output`;
const initialData = `${stateDirectory}/initial-data`;
const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export class ImageNode {
  readonly user: ImageUser;
  readonly #directory: string;
  readonly #output: number;

  constructor(user: string, directory: string) {
    this.user = resolveUser(user, textOf('/etc/passwd'), textOf('/etc/group'));
    this.#directory = directory;
    const { uid, gid } = this.user;
    const isNew = fs.mkdirSync(directory, { recursive: true }) !== undefined;
    if (isNew || uid !== 0) fs.chownSync(directory, uid, gid);
    // An entrypoint that starts as root may change to any user.
    if (isNew && uid === 0) fs.chmodSync(directory, 0o777);
    execFileSync('cp', ['-a', `${directory}/.`, initialData]);
    execFileSync('mkfifo', ['--mode=666', outputPipe]);
    this.#output = fs.openSync(outputPipe, fs.constants.O_RDWR | fs.constants.O_NONBLOCK);
    new Socket({ fd: this.#output, writable: false }).on('data', (bytes) => fs.appendFileSync(hostLogPath, bytes));
  }

  resetDataDirectory(): void {
    for (const name of fs.readdirSync(this.#directory)) fs.rmSync(join(this.#directory, name), { recursive: true });
    execFileSync('cp', ['-a', `${initialData}/.`, this.#directory]);
  }

  spawn(
    launcher: readonly string[],
    words: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): ChildProcess {
    const { uid, gid, groups, home } = this.user;
    const asUser = [
      'setpriv',
      `--reuid=${uid}`,
      `--regid=${gid}`,
      `--groups=${groups}`,
      '--bounding-set=-net_admin,-sys_ptrace',
    ];
    const variables = entriesOf({ PATH: defaultPath, HOME: home, HOSTNAME: hostname(), ...environment });
    const [file = '', ...args] = [...launcher, ...asUser, 'env', '-i', ...variables, ...words];
    const output = fs.openSync(outputPipe, 'w');
    try {
      return spawn(file, args, { detached: true, stdio: ['ignore', output, output] }).once('exit', () => this.#drain());
    } finally {
      fs.closeSync(output);
    }
  }

  /** The last lines explain an exit, which is reported at once. */
  #drain(): void {
    const bytes = Buffer.allocUnsafe(2 ** 20);
    try {
      fs.appendFileSync(hostLogPath, bytes.subarray(0, fs.readSync(this.#output, bytes)));
    } catch {
      // EAGAIN: the pipe is empty.
    }
  }
}
