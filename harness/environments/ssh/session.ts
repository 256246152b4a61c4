import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { EnvironmentError } from '../../support/errors.ts';
import { login, script } from './script/script.ts';

export interface Destination {
  readonly ssh: string;
  /** Absolute. */
  readonly config?: string | undefined;
}

/** Longer than the script's heartbeat timeout, so a host that is given up has begun to heal. */
const replyTimeoutMs = 40_000;

/** Host key checking is left as the user has configured it. */
const options = [
  ...['BatchMode=yes', 'ConnectTimeout=15', 'ServerAliveInterval=5', 'ServerAliveCountMax=4', 'RequestTTY=no'],
  ...['ControlMaster=no', 'ClearAllForwardings=yes', 'ForwardAgent=no', 'ForwardX11=no', 'RemoteCommand=none'],
].flatMap((option) => ['-o', option]);

function argumentsFor({ ssh, config }: Destination): string[] {
  // ssh itself may pass the destination to a shell, in ProxyCommand or Match exec.
  if (!/^\w[\w.@:/[\]-]*$/.test(ssh))
    throw new EnvironmentError(`ssh.hosts: expected a host name, user@host or an ssh:// URL, found '${ssh}'`);
  return [...(config === undefined ? [] : ['-F', config]), ...options, '--', ssh];
}

/** The host name that `ssh` connects to. */
export async function hostNameOf(destination: Destination): Promise<string> {
  const { stdout } = await execa('ssh', ['-G', ...argumentsFor(destination)]);
  return /^hostname (.*)$/m.exec(stdout)?.[1] ?? destination.ssh;
}

const remedies: readonly (readonly [RegExp, string])[] = [
  [/Permission denied \(/, 'faultline cannot enter a password: add a key to your SSH agent or configuration.'],
  [/IDENTIFICATION HAS CHANGED/, 'Find out why the host key has changed before you update known_hosts.'],
  [/Host key verification failed/, 'Connect once with ssh to verify and accept the host key.'],
  [/sudo: /, 'Connect as root, or as a user who can run sudo without a password.'],
];

/** One SSH connection, with the script running at its other end. Requests are served in order. */
export class Session {
  readonly name: string;
  /** From `SSH_CONNECTION`: this machine's address as the host sees it, and the port of the SSH server. */
  client = '';
  serverPort = 22;
  usesSudo = false;
  /** Why the connection has ended. */
  ended: string | undefined;
  readonly #child;
  readonly #exitCode: Promise<number | undefined>;
  readonly #waiting: { resolve(lines: string[]): void; reject(error: Error): void }[] = [];

  constructor(destination: Destination) {
    this.name = destination.ssh;
    // Detached, so that Ctrl-C does not end the connection before the faults are healed. If the harness dies, ssh passes
    // the end of its input on. `sh` is a valid command in every login shell.
    const child = execa('ssh', [...argumentsFor(destination), 'sh'], { reject: false, detached: true, buffer: false });
    this.#child = child;
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => {
      stderr = (stderr + chunk.toString()).slice(-4000);
    });
    child.stdin.on('error', () => undefined); // reported through the exit
    let lines: string[] = [];
    createInterface({ input: child.stdout }).on('line', (line) => {
      const status = /^@faultline (\d+)$/.exec(line)?.[1];
      if (status === undefined) return void (line === '' || lines.push(line));
      const request = this.#waiting.shift();
      if (status === '0') request?.resolve(lines);
      else request?.reject(new EnvironmentError(`${this.name}: ${lines.join('; ') || `exit code ${status}`}`));
      lines = [];
    });
    this.#exitCode = child.then(({ exitCode, code }) => {
      const said = code === 'ENOENT' ? 'ssh is not installed' : stderr.trim().split(/\r?\n/).at(-1);
      const remedy = remedies.find(([pattern]) => pattern.test(stderr))?.[1];
      this.ended ??= `${this.name}: ${said || 'the SSH session has ended; a host ends it after 30 s without a heartbeat'}${remedy ? `\n${remedy}` : ''}`;
      for (const request of this.#waiting.splice(0)) request.reject(new EnvironmentError(this.ended));
      return exitCode;
    });
  }

  /** Starts the script, and undoes what a killed one has left. Resolves to a description of that. @throws EnvironmentError */
  async open(): Promise<string[]> {
    // Earlier lines come from the login shell's startup files.
    const fields = (await this.#send(login)).at(-1)!.split(' ');
    this.client = fields[0]!;
    this.serverPort = Number(fields[3] ?? 22);
    this.usesSudo = fields.at(-1) === 'sudo';
    await this.#send(script);
    const healed = await this.request('recover').catch((error: Error) => {
      const remedy = 'Heal the host manually and remove /run/faultline there.';
      throw new EnvironmentError(`cannot undo the faults of an earlier run on ${error.message}\n${remedy}`);
    });
    return healed.flatMap((marker) => leftovers[marker] ?? []);
  }

  /** Resolves to the non-empty lines of the output. @throws EnvironmentError */
  async request(operation: string, ...values: readonly (string | number)[]): Promise<string[]> {
    const lines = [operation, ...values.map(String)];
    const invalid = lines.find((line) => /\p{Cc}/u.test(line));
    if (invalid !== undefined)
      throw new EnvironmentError(`expected text without control characters, found ${JSON.stringify(invalid)}`);
    return this.#send(`${[lines.length, ...lines].join('\n')}\n`);
  }

  /** Ends the script. Resolves to true if it has confirmed that nothing of ours remains on the host. */
  async close(): Promise<boolean> {
    this.#child.stdin.end();
    return (await this.#withTimeout(this.#exitCode)) === 0;
  }

  #send(text: string): Promise<string[]> {
    if (this.ended !== undefined) return Promise.reject(new EnvironmentError(this.ended));
    this.#child.stdin.write(text);
    return this.#withTimeout(new Promise((resolve, reject) => this.#waiting.push({ resolve, reject })));
  }

  #withTimeout<T>(work: Promise<T>): Promise<T> {
    const timer = setTimeout(() => {
      this.ended ??= `${this.name}: no reply within ${replyTimeoutMs / 1000} s`;
      this.#child.kill('SIGKILL');
    }, replyTimeoutMs);
    return work.finally(() => clearTimeout(timer));
  }
}

const leftovers: Readonly<Record<string, string>> = {
  firewall: 'firewall rules',
  shaped: 'slow links',
  epoch: 'a clock change',
  paused: 'a pause',
  watchdogs: 'suspended watchdogs',
  killed: 'a kill',
};

/** Undoes whatever a run has left on a host, and resolves to a description of it. @throws EnvironmentError */
export async function cleanHost(destination: Destination): Promise<string[]> {
  const session = new Session(destination);
  const healed = await session.open().finally(() => session.close());
  if (!(await session.close())) throw new EnvironmentError(session.ended!);
  return healed;
}
