/** The command hosts of one worker, which serve all of its test files. */
import { CommandHost, type CommandResult } from './command-host.ts';

interface Idle {
  readonly key: string;
  readonly host: CommandHost;
}

const maxIdle = 4;
/** The most recently used one comes first. */
const idle: Idle[] = [];

/** A process can load only one config file. */
const namesConfig = (word: string): boolean => /^--config\b|^\S+\.[cm]?[jt]s$/.test(word);

export const canHost = (words: readonly string[]): boolean =>
  ['run', 'race', 'simulate', 'system'].includes(words[0]!) && !words.some(namesConfig);

/** Commands share a host if they have the same environment variables, and agree on whether Node is patched. */
function keyOf(words: readonly string[]): string {
  const isSimulated = words.some((word) => /(^|=)simulated?$/.test(word));
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('VITEST'));
  return JSON.stringify([isSimulated, variables.sort()]);
}

export async function runInHost(words: readonly string[]): Promise<CommandResult> {
  const key = keyOf(words);
  const at = idle.findIndex((one) => one.key === key);
  const host = at === -1 ? new CommandHost() : idle.splice(at, 1)[0]!.host;
  try {
    return await host.run({ directory: process.cwd(), words });
  } finally {
    idle.unshift({ key, host });
    for (const oldest of idle.splice(maxIdle)) oldest.host.end();
  }
}
