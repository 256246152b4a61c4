/** Finds and runs the user's Compose. Its output may contain secrets, so only error messages are passed on. */
// Not execa: importing it takes about 130 ms of CPU time, and every plan loads this file.
import { spawnSync } from 'node:child_process';
import { UsageError } from '../support/errors.ts';
import { oneLine } from '../support/terminal.ts';

/** How to call Compose for a project, apart from the project's name. */
export interface ComposeCall {
  readonly program: string;
  readonly arguments: readonly string[];
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
}

const timeoutMs = 60_000;

/** Not Node's own type, which the package's declarations would then require. */
interface Exited {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly error?: Error | undefined;
}

export const runSync = (program: string, args: readonly string[], call?: ComposeCall): Exited =>
  spawnSync(program, args, {
    encoding: 'utf8',
    timeout: timeoutMs,
    maxBuffer: 2 ** 27,
    ...(call && { cwd: call.directory, env: { ...process.env, ...call.variables } }),
  });

/** The program and its first arguments. @throws UsageError */
export function findCompose(): readonly [string, ...string[]] {
  if (runSync('docker', ['compose', 'version']).status === 0) return ['docker', 'compose'];
  if (runSync('docker-compose', ['version', '--short']).status === 0) return ['docker-compose'];
  throw new UsageError(
    "expected 'docker compose' or 'docker-compose' on the PATH, found neither: install Docker Compose",
  );
}

/** `readMode` and `read-mode` both become `FAULTLINE_OPTION_READ_MODE`. */
export const optionVariable = (name: string): string =>
  `FAULTLINE_OPTION_${name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|[^A-Za-z\d]/g, '_').toUpperCase()}`;

/** Compose prints warnings and progress before the error. */
export const composeError = (stderr: string): string =>
  oneLine(
    stderr
      .split(/[\r\n]+/)
      .filter((line) => line.trim() !== '' && !/level=warning|^WARN|\b(Creat|Start)(ing|ed)\b/.test(line))
      .slice(-3)
      .join(' '),
  ).slice(-600);
