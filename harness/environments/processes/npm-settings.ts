/** Finds the configuration that the user's npm has in the working directory. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';

export interface NpmSettings {
  /** The `.npmrc` of the project, or of the root of its workspaces, if there is one. */
  readonly projectFile: string | undefined;
  readonly globalFile: string;
  /** Differs whenever a package name could resolve to another registry. May contain credentials: store only its hash. */
  readonly registries: string;
  /** Whether an option, such as `fetch-timeout`, differs from npm's default. */
  isSet(option: string): boolean;
}

export interface NpmContext {
  /** Default: the working directory. */
  readonly directory?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** @returns the standard output. @throws Error with npm's reason in one line */
export async function runNpm(args: readonly string[], { directory, signal }: NpmContext = {}): Promise<string> {
  const { failed, stdout, stderr, shortMessage } = await execa('npm', [...args, '--no-update-notifier'], {
    ...(directory === undefined ? {} : { cwd: directory }),
    ...(signal === undefined ? {} : { cancelSignal: signal }),
    // npm postpones other signals until its pending requests have ended.
    killSignal: 'SIGKILL',
    // An enclosing `npx --package` exports these, and `npm exec` would install its packages again.
    env: { npm_config_package: undefined, npm_config_call: undefined, npm_config_color: 'false' },
    stdin: 'ignore',
    reject: false,
  });
  if (!failed) return stdout;
  const lines = [...stderr.matchAll(/^npm (?:error|ERR!) (.+)$/gm)].map(([, line]) => line!);
  const code = lines.find((line) => line.startsWith('code '))?.slice('code '.length);
  const reason = lines.find((line) => !/^(?:code|syscall|errno|path) /.test(line)) ?? shortMessage ?? 'npm failed';
  throw Object.assign(new Error(reason.replaceAll('\n', ' ')), { code });
}

/**
 * npm exports its configuration to the commands that it runs. `npm prefix` and `npm config` are no alternative: they
 * hide every path and URL that contains a UUID or a password. Scoped registries are not exported, so the files are read.
 */
export async function npmSettings(context: NpmContext): Promise<NpmSettings> {
  const output = await runNpm(['exec', '--call', 'node -p "JSON.stringify(process.env)"'], context);
  const exported = JSON.parse(output.slice(output.lastIndexOf('\n') + 1)) as Record<string, string | undefined>;
  const {
    npm_config_local_prefix: project,
    npm_config_userconfig: userFile,
    npm_config_globalconfig: globalFile,
  } = exported;
  if (!project || !userFile || !globalFile) throw new Error('expected npm 7 or later, which exports its configuration');
  const projectFile = join(project, '.npmrc');
  const texts = await Promise.all([projectFile, userFile, globalFile].map(textIfPresent));
  const variables = Object.entries(exported).filter(([name]) => /^npm_config_(?:.+:)?registry$/i.test(name));
  return {
    projectFile: texts[0] === undefined || projectFile === userFile ? undefined : projectFile,
    globalFile,
    registries: JSON.stringify([variables.sort(), texts.map(registryLines)]),
    isSet: (option) => exported[`npm_config_${option.replaceAll('-', '_')}`] !== undefined,
  };
}

const textIfPresent = (path: string): Promise<string | undefined> => readFile(path, 'utf8').catch(() => undefined);

const registryLines = (npmrc: string | undefined): string[] =>
  (npmrc ?? '')
    .replaceAll(/\$\{([^${}?]+)\??\}/g, (_, name: string) => process.env[name] ?? '')
    .split(/[\r\n]+/)
    .filter((line) => /^[^=]*registry\W*=/.test(line));
