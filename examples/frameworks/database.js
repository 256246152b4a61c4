// Keeps lists in an append-only log. An item is added once for each request id, and acknowledged when it is durable.
import { open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { serve } from './lines.js';

const [host, port, directory, bug] = process.argv.slice(2);
const lists = new Map();
const requests = new Map();
const log = await open(`${directory}/log`, 'a+');
const apply = ({ list, item }) => (lists.get(list) ?? lists.set(list, []).get(list)).push(item);

// A power loss may have damaged the records after the last sync.
let intactBytes = 0;
for (const line of (await log.readFile('utf8')).split('\n').slice(0, -1)) {
  const [, checksum, json] = /^(\d+) (.*)$/.exec(line) ?? [];
  if (json === undefined || crc32(json) !== Number(checksum)) break;
  const record = JSON.parse(json);
  apply(record);
  requests.set(record.requestId, Promise.resolve());
  intactBytes += Buffer.byteLength(line) + 1;
}
await log.truncate(intactBytes);
await log.sync(); // a killed process may have left records that it had not synced
const parent = await open(directory);
await parent.sync();
await parent.close();

let batch;
let lastWrite = Promise.resolve();

/** Records that arrive during a write share the next one. */
function append(record) {
  if (batch === undefined) {
    batch = [];
    lastWrite = lastWrite.then(writeBatch).catch((error) => {
      console.error(error);
      process.exit(1); // the state of the file is unknown
    });
  }
  batch.push(record);
  return lastWrite;
}

async function writeBatch() {
  const records = batch;
  batch = undefined;
  const lines = records.map((record) => JSON.stringify(record)).map((json) => `${crc32(json)} ${json}\n`);
  await log.appendFile(lines.join(''));
  if (bug !== 'no-fsync') await log.datasync();
  for (const record of records) apply(record);
}

serve(host, port, async (request) => {
  if (request.item === undefined) return lists.get(request.list) ?? [];
  if (!requests.has(request.requestId)) requests.set(request.requestId, append(request));
  return requests.get(request.requestId);
});
