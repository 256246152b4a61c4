// A table of changes, in place of a database. The position of a change is its row number, from 1.
import { EventEmitter } from 'node:events';
import { appendFileSync, fsyncSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const queryLatencyMs = 5;

export function openChanges(path) {
  const file = openSync(path, 'a+');
  const stored = readFileSync(path);
  // A kill may have left an incomplete last line.
  ftruncateSync(file, stored.lastIndexOf('\n') + 1);
  const lines = stored.toString().split('\n').slice(0, -1);
  const rows = lines.map((line) => JSON.parse(line));
  const live = new EventEmitter().setMaxListeners(0);

  return {
    /** Emits `change` for each new row. */
    live,
    lastPosition: () => rows.length,
    /** A value of null deletes the key. */
    append(key, value) {
      const change = { position: rows.length + 1, key, value };
      appendFileSync(file, `${JSON.stringify(change)}\n`);
      fsyncSync(file);
      rows.push(change);
      live.emit('change', change);
      return change.position;
    },
    /** Like any query, its result takes a while to arrive. */
    since: (position) => sleep(queryLatencyMs, rows.slice(position)),
  };
}
