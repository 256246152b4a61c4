import { existsSync, readFileSync } from 'node:fs';
import writeFileAtomic from 'write-file-atomic';

export function open({ directory }) {
  const path = (list) => `${directory}/${list}.json`;
  const read = (list) => (existsSync(path(list)) ? JSON.parse(readFileSync(path(list), 'utf8')) : []);
  return { read, add: (list, item) => writeFileAtomic(path(list), JSON.stringify([...read(list), item])) };
}
