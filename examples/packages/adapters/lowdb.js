import { JSONFilePreset } from 'lowdb/node';

export async function open({ directory }) {
  const db = await JSONFilePreset(`${directory}/db.json`, {});
  const read = (list) => db.data[list] ?? [];
  return { read, add: (list, item) => db.update((data) => Object.assign(data, { [list]: [...read(list), item] })) };
}
