/** Finds a database server on this machine, and builds the command that starts it here or in a container. */
import { accessSync, constants, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import type { Service } from '../../../system-under-test/contract/service.ts';
import { namesIn, textOf } from '../../support/process-scan.ts';
import { servers } from './catalogue.ts';
import type { Server } from './drivers/server.ts';

/** The image in which a service runs. Undefined if it runs as a local process. */
export const imageOf = ({ kind, image }: Service): string | undefined =>
  image ?? (findServer(servers[kind]) === undefined ? servers[kind].image : undefined);

export function installHint({ packages: { apt, dnf, brew } }: Server): string {
  if (process.platform === 'darwin') return `brew install ${brew}`;
  return isProgram('/usr/bin/dnf') ? `sudo dnf install ${dnf}` : `sudo apt-get install ${apt}`;
}

/** The user of the server's processes if the harness runs as root, which PostgreSQL and MySQL refuse. */
export function osUserOf({ osUser }: Server): string {
  const users = textOf('/etc/passwd').split('\n');
  return users.some((line) => line.startsWith(`${osUser}:`)) ? osUser : 'nobody';
}

/** The path of the server's program, next to which its tools are. Prefers the `PATH`, and then the newest version. */
export function findServer({ programs, directories }: Server): string | undefined {
  const all = [...(process.env.PATH ?? '').split(delimiter).filter(Boolean), ...directories.flatMap(expand)];
  const found = all.flatMap((directory) => programs.map((name) => join(directory, name))).find(isProgram);
  // Debian's redis-server is a link to a program that acts according to the name by which it is called.
  return found && basename(realpathSync(found)) === basename(found) ? realpathSync(found) : found;
}

function expand(pattern: string): string[] {
  const [before, after] = pattern.split('*') as [string, string?];
  if (after === undefined) return [pattern];
  const parent = dirname(`${before}*`);
  return namesIn(parent)
    .map((name) => join(parent, name))
    .filter((path) => path.startsWith(before))
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .map((path) => path + after);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

export interface ServerLaunch {
  /** Undefined in a container, where the script looks for it. */
  readonly program?: string | undefined;
  readonly mayLosePower?: boolean;
  /** The path of an archive from `copyTemplate`. */
  readonly template?: string | undefined;
  readonly host: string;
  readonly port: number;
  readonly directory: string;
  readonly password: string;
  /** Has no character that needs an escape within SQL's quotes. */
  readonly database: string;
  readonly config: Readonly<Record<string, string>>;
}

/** The password is in the environment, because every user of the machine can read command lines. */
export function serverCommand(server: Server, launch: ServerLaunch): Required<Omit<Command, 'files'>> {
  const { program, host, port, directory, password, database, config, template } = launch;
  const lookUp = server.programs.map((name) => `command -v ${name}`).join(' || ');
  const prelude =
    program === undefined
      ? `for bin in ${server.directories.join(' ')}; do PATH=$PATH:$bin; done
server=$(${lookUp}) || { echo 'error: expected ${server.programs.join(' or ')} in the image'; exit 1; }`
      : `[ -x "$server" ] || { echo "error: the user $(id -un) cannot run $server: install it elsewhere, or set the role's 'user'"; exit 1; }`;
  const script = `set -eu
umask 077
server=$1 host=$2 port=$3 database=$5 password=$FAULTLINE_PASSWORD template=\${FAULTLINE_TEMPLATE-}
unset FAULTLINE_PASSWORD FAULTLINE_TEMPLATE
mkdir -p "$4"
cd "$4"
shift 5
flush() { ${launch.mayLosePower ? 'sync -f .' : ':'}; }
${prelude}${server.script}`;
  const settings = Object.entries(config).map(([key, value]) => server.setting(key, value));
  return {
    program: '/bin/sh',
    arguments: ['-c', script, 'faultline', program ?? '', host, String(port), directory, database, ...settings],
    environment: { FAULTLINE_PASSWORD: password, ...(template && { FAULTLINE_TEMPLATE: template }) },
  };
}
