import { execaSync } from 'execa';
import { EnvironmentError } from './errors.ts';

export interface UserIds {
  readonly uid: number;
  readonly gid: number;
}

/** The ids to run a role's nodes with. Undefined unless the harness is root: only root can switch users. */
export function userIdsOf(user: string | undefined): UserIds | undefined {
  if (user === undefined || process.getuid?.() !== 0) return undefined;
  const idOf = (option: string): number => {
    const { exitCode, stdout } = execaSync('id', [option, '--', user], { reject: false });
    if (exitCode !== 0) throw new EnvironmentError(`expected the role's user '${user}' to exist on this machine`);
    return Number(stdout);
  };
  return { uid: idOf('-u'), gid: idOf('-g') };
}
