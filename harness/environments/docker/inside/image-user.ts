import type { UserIds } from '../../../support/os-user.ts';

export interface ImageUser extends UserIds {
  readonly groups: readonly number[];
  readonly home: string;
}

/** Resolves `user[:group]` as the engine does, from the texts of the image's /etc/passwd and /etc/group. */
export function resolveUser(given: string, passwd: string, groupFile: string): ImageUser {
  const [user = '', group] = given.split(':');
  const rowsOf = (text: string): string[][] => text.split('\n').map((line) => line.split(':'));
  const find = (text: string, key: string) => rowsOf(text).find(([name, , id]) => name === key || id === key);
  const idOf = (text: string, key: string, kind: string): number => {
    const id = /^\d+$/.test(key) ? key : find(text, key)?.[2];
    if (id === undefined)
      throw new Error(`the image has no ${kind} '${key}': set start.user to one that it has, or to a number`);
    return Number(id);
  };
  const uid = idOf(passwd, user, 'user');
  const [name, , , primary = 0, , home = '/'] = find(passwd, user) ?? [];
  const gid = group ? idOf(groupFile, group, 'group') : Number(primary);
  const others = rowsOf(groupFile).filter(([, , , members]) => !group && name && members?.split(',').includes(name));
  return { uid, gid, groups: [...new Set([gid, ...others.map(([, , id]) => Number(id))])], home };
}
