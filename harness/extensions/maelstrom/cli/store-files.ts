/** Adds the files of Maelstrom's store to a finished run. */
import { closeSync, copyFileSync, existsSync, linkSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serializeEdnEvent } from '../../../../checkers/history/formats/edn.ts';
import type { History } from '../../../../checkers/history/history.ts';
import { requireHistory } from '../../../cli/check/read.ts';
import { jepsenEvents, jepsenTextLine } from '../../../report/export/jepsen.ts';
import type { StoredRun } from '../../../run/stored-run.ts';
import { files, maelstromFiles } from '../../../store/names.ts';
import { readHistoryFile } from '../../../store/read-history-file.ts';
import { Stats } from './results.ts';

/** Formats one entry of `jepsen.log`. */
export function logEntry(asJson: boolean, at: Date, thread: string, logger: string, message: string): string {
  const time = at.toISOString();
  if (asJson)
    return JSON.stringify({ '@timestamp': time, level: 'INFO', thread_name: thread, logger_name: logger, message });
  return `${time.slice(0, -1).replace('T', ' ').replace('.', ',')}{GMT}\tINFO\t[${thread}] ${logger}: ${message}`;
}

export function historyOf({ directory }: StoredRun): History {
  const path = join(directory, files.history);
  return requireHistory(readHistoryFile(path, { plainNames: false, reuse: 'accept' }), path);
}

/** Writes `history.edn`, `history.txt` and the operations in `jepsen.log`, and counts the operations as written. */
export function writeHistories({ directory, record }: StoredRun, history: History, logsJson: boolean): Stats {
  const fileNamed = (name: string): LineFile => new LineFile(join(directory, name));
  const edn = fileNamed(maelstromFiles.history);
  const text = fileNamed(maelstromFiles.text);
  const log = fileNamed(maelstromFiles.log);
  const stats = new Stats();
  const startMs = Date.parse(record.startedAt);
  for (const event of jepsenEvents(history)) {
    stats.add(event);
    const line = jepsenTextLine(event);
    const worker = typeof event.process === 'number' ? event.process % record.concurrency : event.process;
    edn.add(serializeEdnEvent(event));
    text.add(line);
    log.add(logEntry(logsJson, new Date(startMs + event.time / 1e6), `jepsen worker ${worker}`, 'jepsen.util', line));
  }
  for (const file of [edn, text, log]) file.close();
  return stats;
}

const chunkLength = 2 ** 20;

/** A history may be longer than the longest string. */
class LineFile {
  readonly #descriptor: number;
  #chunk = '';

  constructor(path: string) {
    this.#descriptor = openSync(path, 'w');
  }

  add(line: string): void {
    this.#chunk += `${line}\n`;
    if (this.#chunk.length < chunkLength) return;
    writeFileSync(this.#descriptor, this.#chunk);
    this.#chunk = '';
  }

  close(): void {
    writeFileSync(this.#descriptor, this.#chunk);
    closeSync(this.#descriptor);
  }
}

export function linkNodeLogs({ directory, record }: StoredRun): void {
  mkdirSync(join(directory, maelstromFiles.nodeLogs));
  for (const name of record.nodes.map(files.nodeLog)) {
    const from = join(directory, name);
    const to = join(directory, maelstromFiles.nodeLogs, name);
    if (!existsSync(from)) continue;
    try {
      linkSync(from, to);
    } catch {
      // The file system has no hard links.
      copyFileSync(from, to);
    }
  }
}
