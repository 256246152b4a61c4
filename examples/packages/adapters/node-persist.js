import storage from 'node-persist';

export async function open({ directory }) {
  // With the default interval of one second, clients would time out.
  await storage.init({ dir: `${directory}/lists`, writeQueueIntervalMs: 10 });
  const read = async (list) => (await storage.getItem(list)) ?? [];
  return { read, add: async (list, item) => storage.setItem(list, [...(await read(list)), item]) };
}
