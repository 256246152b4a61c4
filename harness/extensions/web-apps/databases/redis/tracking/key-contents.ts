/** The keys of Redis as the rows of one table. An image is the JSON of a named row. */
import type { ChainableCommander, Redis } from 'ioredis';
import type { NamedRow } from '../../../../../../system-under-test/contract/role-state.ts';
import type { AdminSession } from '../../tracking/admin-session.ts';
import {
  type ContentAccess,
  type ContentReader,
  type Contents,
  isContents,
  maxCopiedRows,
  type StartData,
  TooManyRows,
} from '../../tracking/contents.ts';
import { allNames, bytesOf, readKeys, type Stored } from './keys.ts';

const table = 'keys';
const nameOf = (key: string): string => Buffer.from(key).toString('latin1');

function imageOf(name: string, { database, type, value, dump, ttlMs }: Stored): string {
  const isText = type === 'string' && !/^(\\x|sha256:)/.test(String(value));
  return JSON.stringify({
    key: bytesOf(name).toString(),
    ...(isText ? { value } : { dump: bytesOf(dump).toString('base64') }),
    ...(ttlMs > 0 && { ttlMs }),
    ...(database !== 0 && { database }),
  });
}

function readerOf(session: AdminSession<Redis>): ContentReader {
  const images = new Map<string, string[]>();
  let contents: Contents = new Map();
  async function update(client: Redis, changed: ReadonlySet<string>): Promise<void> {
    const names = changed.has('*') ? [...images.keys(), ...(await allNames(client))] : Array.from(changed, nameOf);
    const distinct = [...new Set(names)];
    if (distinct.length > maxCopiedRows) throw new TooManyRows();
    for (const [name, stored] of await readKeys(client, distinct)) {
      const found = stored.map((one) => imageOf(name, one));
      if (found.length === 0) images.delete(name);
      else if (`${found}` !== `${images.get(name)}`) images.set(name, found);
    }
    contents = new Map([[table, [...images.values()]]]);
  }
  return {
    unreadable: new Map(),
    async read(changed) {
      if (changed.size > 0) await session.use((client) => update(client, changed));
      return contents;
    },
    disconnect: async () => undefined,
  };
}

export const keyContents = (session: AdminSession<Redis>): ContentAccess => ({
  reader: () => readerOf(session),
  namedRow: (_, image) => JSON.parse(image),
});

function rowsIn(data: StartData): readonly NamedRow[] {
  if (isContents(data)) return (data.get(table) ?? []).flat().map((image) => JSON.parse(image));
  const unknown = Object.keys(data).find((name) => name !== table);
  if (unknown !== undefined) throw new Error(`expected only '${table}' in the rows of Redis, found '${unknown}'`);
  return data[table] ?? [];
}

/** Adds the commands that set the keys, and returns their names. */
export function setKeys(batch: ChainableCommander, data: StartData): string[] {
  return rowsIn(data).map(({ key, value, dump, ttlMs, database, ...unknown }) => {
    if (typeof key !== 'string' || (value === undefined) === (dump === undefined) || Object.keys(unknown).length > 0)
      throw new Error('expected key, either value or dump, and optionally ttlMs and database in each row of Redis');
    batch.select(Number(database ?? 0));
    if (dump === undefined) batch.set(key, String(value));
    else batch.restore(key, 0, Buffer.from(String(dump), 'base64'), 'REPLACE');
    if (ttlMs) batch.pexpire(key, Number(ttlMs));
    return nameOf(key);
  });
}
