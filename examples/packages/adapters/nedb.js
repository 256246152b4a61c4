import Datastore from '@seald-io/nedb';

export async function open({ directory }) {
  const db = new Datastore({ filename: `${directory}/lists.db` });
  await db.loadDatabaseAsync();
  return {
    read: async (list) => (await db.findAsync({ list })).map(({ item }) => item),
    add: (list, item) => db.insertAsync({ list, item }),
  };
}
